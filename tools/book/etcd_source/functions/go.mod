module functions

go 1.27

module threaded

go 1.22

module golab

go 1.23

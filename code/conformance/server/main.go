// Builds a newer etcd than Debian's, for the tests in which our members join an etcd cluster.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }

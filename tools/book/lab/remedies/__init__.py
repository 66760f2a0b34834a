"""Scenarios that follow printed advice on real servers: error messages, the manual, and the page
"Recovering etcd"."""

"""`./book shell`: a Bash whose commands reach only a temporary cluster."""

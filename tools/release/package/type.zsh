# Types a line into a shell on a terminal, tabs included, and prints what the terminal showed.
#   zsh type.zsh SHELL SETUP LINE
zmodload zsh/zpty
zpty shell "TERM=xterm timeout --foreground -s KILL 60 $1"
zpty -w shell "$2; echo ready-\$((1 + 1))"
zpty -r shell shown '*ready-2*'
zpty -w shell "$3; exit"
zpty -r shell

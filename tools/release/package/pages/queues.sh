# shellcheck shell=bash
# queues.md, without its C#.

touch server.properties
start .
# Bash becomes the last command of the section, which is the worker.
bash -c "$(commands queues.md "A worker in the shell")" >worker.log 2>&1 &
eventually grep b.png worker.log
kill $! && wait $!
expect "followed queues.md: A worker in the shell" "*resizing a.png*resizing b.png*" cat worker.log

follow queues.md "Dead letters"
quietly fastlog share reset thumbnails --topic images --to-earliest --execute
quietly fastlog share consume images --group thumbnails --count 1 --exec 'exit 65'
expect "a rejected record becomes a dead letter" "a.png *fastlog.dead.letter.reason=rejected*" \
  timeout 60 fastlog consume images-dead --format '%s %h\n' --follow --count 1
expect "the group is listed" "*thumbnails*" fastlog share list
expect "its topic is shown" "*images*" fastlog share describe thumbnails
quietly fastlog share delete thumbnails

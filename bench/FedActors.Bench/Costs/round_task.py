"""The script of a FedActors site in round-cost."""
import fedactors
import round_work

model = {"w": round_work.first()}
for task in fedactors.tasks(model):
    round_work.train(model["w"])
    task.count(100)

namespace FedActors.Learning.Processes;

/// <summary>
/// A trainer's state for one site between rounds (<c>task.state</c>), stored as opaque bytes in the site's memory. New state
/// takes effect only if the round's update is included in the aggregate, so a repeated round starts from the same state.
/// </summary>
internal sealed class TrainerState(TrainingTask task)
{
    // If a strategy such as Ditto trains a second model, that model's state is stored under a separate name.
    private readonly string _name = task.Draw == 0 || task.Local.GradientOnly ? "script-state" : $"script-state-{task.Draw}";

    /// <summary>The state before the task; null if there is none.</summary>
    public float[]? Before => task.Memory?.Find(_name, task.Round);

    /// <summary>The state that the trainer sent during the task; null if it sent none.</summary>
    public float[]? After { get; set; }

    public void Save()
    {
        if (After is { } state && !task.IsPersonalising)
        {
            task.Memory?.Save(_name, task.Round, state, isProvisional: true);
        }
    }
}

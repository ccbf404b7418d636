namespace FedActors.Learning.Processes;

/// <summary>
/// What a trainer keeps for one site from round to round (<c>task.state</c>): opaque bytes in the site's memory. It holds only if the
/// round's update is counted, so a repeated round starts from the same state.
/// </summary>
internal sealed class TrainerState(TrainingTask task)
{
    // A strategy that trains a second model, such as Ditto, gets a second state.
    private readonly string _name = task.Draw == 0 || task.Local.GradientOnly ? "script-state" : $"script-state-{task.Draw}";

    /// <summary>Null if nothing was kept.</summary>
    public float[]? Before => task.Memory?.Find(_name, task.Round);

    /// <summary>What the trainer has sent during the task; null if it sent nothing.</summary>
    public float[]? After { get; set; }

    public void Save()
    {
        if (After is { } state && !task.IsPersonalising)
        {
            task.Memory?.Save(_name, task.Round, state, isProvisional: true);
        }
    }
}

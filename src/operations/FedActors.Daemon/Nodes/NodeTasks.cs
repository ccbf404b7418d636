namespace FedActors.Daemon.Nodes;

/// <summary>Prepares a node's training, with the host program's trainer or the one that the settings describe.</summary>
/// <param name="trainer">The host program's trainer; null if there is none.</param>
internal sealed class NodeTasks(NodeOptions node, ClientId number, ITrainer? trainer)
{
    private readonly ProgramTrainer? _program = trainer is null ? null : new ProgramTrainer(trainer);

    public ClientId Number => number;

    public bool HasProgramTrainer => _program is not null;

    /// <summary>Reads the data, or starts the script. It blocks.</summary>
    /// <param name="isTrial">See <see cref="NodeTask.Create"/>.</param>
    public NodeTask Create(NodeOptions options, bool isTrial = false)
    {
        // The program's trainer reads only the default data set, whose state is the node's own.
        return _program is not null && options.State == node.State
            ? _program.TaskFor(options) : NodeTask.Create(options, number, isTrial);
    }

    public Task<NodeTask> CreateAsync(NodeOptions options) => BackgroundWork.OnOwnThread(() => Create(options));
}

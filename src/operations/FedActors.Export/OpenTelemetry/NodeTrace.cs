using System.Diagnostics;

namespace FedActors.Export.OpenTelemetry;

/// <summary>
/// Creates a node's spans as children of the seed node's trace. <see cref="Ask"/> and <see cref="Begin"/> may run on different
/// threads.
/// </summary>
internal sealed class NodeTrace
{
    private volatile ClientMessage.TrainTask? _task;

    /// <summary>Sets the training task that subsequent spans belong to.</summary>
    public void Ask(ClientMessage.TrainTask? task) => _task = task;

    /// <summary>Starts a span for a round, or returns null if there is no listener.</summary>
    /// <param name="name">The operation, such as <c>train</c>.</param>
    public Activity? Begin(string name, int round)
    {
        ActivityContext.TryParse(_task is { } task && task.TrainedFor.Value == round ? task.Trace : null, null, isRemote: true, out ActivityContext parent);
        return RoundTrace.Source.StartActivity(name, ActivityKind.Consumer, parent)?.SetTag("fedactors.round", round);
    }
}

namespace FedActors.Export.Receivers;

internal enum RunOutcome
{
    /// <summary>By itself: all rounds, a target, or a budget.</summary>
    Done,

    Stopped,

    Failed,
}

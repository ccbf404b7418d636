namespace FedActors.Export.Receivers;

internal enum ExportOutcome
{
    /// <summary>The run ended normally: it completed its rounds, reached its target or used up its budget.</summary>
    Done,

    Stopped,

    Failed,
}

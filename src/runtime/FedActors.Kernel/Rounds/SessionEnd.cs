namespace FedActors.Core.Rounds;

/// <summary>How a session ended, which shows whether the node's process can still be running.</summary>
internal enum SessionEnd
{
    /// <summary>The connection was closed at the node's end, as it is when a process ends.</summary>
    Closed,

    /// <summary>The node closed a connection that it had reported as silent, in order to open another.</summary>
    Abandoned,

    /// <summary>Nothing has arrived for a long time.</summary>
    TimedOut,

    /// <summary>The seed node refused the node, or applied a limit that its operator has set.</summary>
    Dropped,
}

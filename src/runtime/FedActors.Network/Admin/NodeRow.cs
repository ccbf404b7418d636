namespace FedActors.Network.Admin;

/// <summary>A site's node, for operators. What the node has not sent is null.</summary>
internal sealed record NodeRow([property: JsonConverter(typeof(RecordConverters.Word<NodeReporting>))] NodeReporting Report)
{
    public string? Release { get; init; }

    public int? Cores { get; init; }

    public long? MemoryBytes { get; init; }

    public string? Device { get; init; }

    /// <summary>The typical one of its latest tasks in the run.</summary>
    public TaskTimes? Task { get; init; }

    public double? DownloadBytesPerSecond { get; init; }

    public double? UploadBytesPerSecond { get; init; }

    /// <summary>Null unless the site is a straggler now.</summary>
    [JsonConverter(typeof(RecordConverters.Word<SlowCause>))]
    public SlowCause? SlowCause { get; init; }
}

/// <summary>What has become of a node's <see cref="MachineReport"/>.</summary>
internal enum NodeReporting
{
    /// <summary>The node is a region, or has not reached this seed node.</summary>
    None,
    Sent,
    Withheld,
}

namespace FedActors.Network.Diagnosis;

/// <summary>What a check found on the way to one seed node.</summary>
internal sealed class ConnectionReport(Uri seed)
{
    public Uri Seed => seed;

    /// <summary>The stages that succeeded, in order.</summary>
    public List<(DialStage Stage, string Found, TimeSpan Time)> Passed { get; } = [];

    /// <summary>The first stage that failed; null if none did.</summary>
    public DialFault? Fault { get; set; }

    public List<string> Warnings { get; } = [];

    /// <summary>The leader's address if this seed node is a standby.</summary>
    public Uri? Leader { get; set; }

    public double? ClockAheadSeconds { get; set; }

    public double? RoundTripMilliseconds { get; set; }

    public double? DownloadBytesPerSecond { get; set; }

    public double? UploadBytesPerSecond { get; set; }
}

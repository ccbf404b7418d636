namespace FedActors.Export.Receivers;

/// <summary>A run that receivers are told of, led by this process from now on.</summary>
internal sealed class ExportedRun
{
    public required FederationOptions Options { get; init; }

    /// <summary>What its sites are called.</summary>
    public Func<ClientId, string> NameOf { get; init; } = client => $"{client}";

    /// <summary>Reads its committed rounds, from a round on and so many at most; what a receiver has missed is told from there. Called on threads of the receivers.</summary>
    public Func<int, int, IReadOnlyList<RoundRecord>> Read { get; set; } = (_, _) => [];

    /// <summary>Whether <see cref="Read"/> also has the rounds of this process; else they wait in memory for a slow receiver.</summary>
    public bool ReadsEveryRound { get; init; }

    /// <summary>Whether the times of its records are those of a simulated world.</summary>
    public bool IsVirtualTime { get; init; }

    /// <summary>When this process began with it.</summary>
    internal DateTimeOffset StartedAt { get; } = TimeProvider.System.GetUtcNow();

    /// <summary>Its best model, if it keeps one and this process has committed a round.</summary>
    internal Sha256Digest? Best { get; set; }

    /// <summary>Whether it may be told site by site who took part.</summary>
    internal bool TellsSites => Options.Run.Privacy?.Mechanism != PrivacyMechanism.Central;

    /// <summary>Whether an earlier process may have told of it.</summary>
    internal bool IsContinued
    {
        get => field && Identity is not null;
        set;
    } = true;

    /// <summary>Hash of its first record, by which it is found again whatever its name; null where no round is committed.</summary>
    internal Sha256Digest? Identity
    {
        get => field ??= Read(1, 1) is [var first, ..] ? first.Hash : null;
        set;
    }
}

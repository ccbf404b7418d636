namespace FedActors.Seed.Runs;

/// <summary>Creates the announcer of one address.</summary>
internal delegate IAnnouncer OpenAnnouncer(SessionHub sessions, ILogger log);

/// <summary>
/// Tells the nodes at one address which stage its run has reached, and takes their answers. It is the counterpart of a node's
/// guard. Thread-safe.
/// </summary>
internal interface IAnnouncer
{
    /// <summary>Raised when a site reports something.</summary>
    ChangeSignal Heard { get; }

    /// <summary>The number of nodes that are waiting for the run to admit them.</summary>
    int Waiting { get; }

    /// <summary>Forgets the previous run at this address. Nodes wait until the new run's first stage is announced.</summary>
    void Begin(StepContext run);

    /// <summary>Makes nodes wait for the next stage, instead of sending them to other seed nodes.</summary>
    void Expect();

    /// <param name="stage">Null if this seed node no longer leads.</param>
    void Announce(Stage? stage);

    /// <summary>Sets the options on which the sites decide whether to take part.</summary>
    void Describe(FederationOptions options);

    /// <summary>Returns the digest of the description; null without one.</summary>
    Sha256Digest? FindDigest();

    /// <summary>Whether the node asks for the run's stages. Other nodes train according to their own configuration.</summary>
    bool Follows(ClientId node);

    /// <summary>Whether the node has evaluated the last model since it was asked to.</summary>
    bool HasEvaluated(ClientId node);
}

/// <summary>The announcer of a seed node without a module. Its nodes open their sessions without asking first.</summary>
internal sealed class SilentAnnouncer : IAnnouncer
{
    public ChangeSignal Heard { get; } = new();

    public int Waiting => 0;

    public void Begin(StepContext run)
    {
    }

    public void Expect()
    {
    }

    public void Announce(Stage? stage)
    {
    }

    public void Describe(FederationOptions options)
    {
    }

    public Sha256Digest? FindDigest() => null;

    public bool Follows(ClientId node) => false;

    public bool HasEvaluated(ClientId node) => true;
}

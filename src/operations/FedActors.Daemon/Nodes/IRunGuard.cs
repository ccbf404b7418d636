namespace FedActors.Daemon.Nodes;

/// <summary>
/// The site's guard at one address. Each member performs the <see cref="PartEffect"/> of the same name. A request returns null
/// if no seed node responds.
/// </summary>
internal interface IRunGuard
{
    PartInput.Opened Open();

    Task<Announcement?> AskAsync(int known, CancellationToken cancellation);

    Task<Announcement?> TellConsideringAsync(CancellationToken cancellation);

    Task<Announcement?> TellDecisionAsync(CancellationToken cancellation);

    Task AwaitChangeAsync(CancellationToken cancellation);

    Task<PartInput.Reviewed> ReviewAsync(Announcement step);

    Task DeclineAsync(Announcement step, Exception error);

    void ForgetRun(Announcement end);

    /// <summary>May be called during other work.</summary>
    void CheckAcceptance();

    /// <summary>Performs <see cref="SiteEffect.Yield"/>. It must not block, and may be called during other work.</summary>
    void Yield();

    void Close(PartEnd end);
}

using Microsoft.Extensions.Hosting;

namespace FedActors.Hosting;

/// <summary>Starts and stops a member that has a program's actors, and waits for them as Akka.Hosting's service does.</summary>
internal sealed class MemberWithActors(HostedMember member, OwnActors actors, MemberStanding standing)
    : IHostedService, IDisposable
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await member.StartAsync(cancellationToken);

        // Later services may need the actors. The wait is limited, because a seed node starts none while its store is away.
        Task settled = Task.WhenAny(actors.FirstStart, standing.Ended);
        await settled.WaitAsync(OwnActors.StartUsual, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        try
        {
            await member.StopAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (actors.ShutdownMax is { } shutdownMax)
        {
            // The phases' own time-outs limit a coordinated shutdown, and HostOptions.ShutdownTimeout does not.
            using var limit = new CancellationTokenSource(shutdownMax);
            await member.StopAsync(limit.Token);
        }
    }

    public void Dispose() => member.Dispose();
}

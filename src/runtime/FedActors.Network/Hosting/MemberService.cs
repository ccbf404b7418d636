using Microsoft.Extensions.Hosting;

namespace FedActors.Network.Hosting;

/// <summary>A hosted service for a member. Stopping the host stops it, and its end usually stops the host.</summary>
internal abstract class MemberService(IHostApplicationLifetime host) : IHostedService
{
    private Task _ended = Task.CompletedTask;

    public virtual Task StartAsync(CancellationToken cancellationToken)
    {
        _ended = Task.Run(WorkAsync, CancellationToken.None);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        AskToStop();
        return _ended.WaitAsync(cancellationToken);
    }

    /// <summary>Whether the host stops too, once <see cref="RunAsync"/> has ended.</summary>
    protected bool StopsHost { get; set; } = true;

    protected abstract Task RunAsync();

    /// <summary>Requests a stop. It may also be called after the service has ended.</summary>
    protected abstract void AskToStop();

    private async Task WorkAsync()
    {
        await RunAsync();
        if (StopsHost)
        {
            host.StopApplication();
        }
    }
}

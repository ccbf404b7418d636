using Microsoft.Extensions.Hosting;

namespace FedActors.Network.Hosting;

/// <summary>
/// A hosted service that runs on its own thread. Stopping the host stops the service, and the service's end usually stops the
/// host.
/// </summary>
internal abstract class MemberService(IHostApplicationLifetime host) : IHostedService
{
    private Task _ended = Task.CompletedTask;

    public virtual Task StartAsync(CancellationToken cancellationToken)
    {
        _ended = Task.Factory.StartNew(Work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        AskToStop();
        return _ended.WaitAsync(cancellationToken);
    }

    /// <summary>Whether the host stops too, once <see cref="Run"/> has returned.</summary>
    protected bool StopsHost { get; set; } = true;

    protected abstract void Run();

    /// <summary>Requests a stop. It may also be called after the service has ended.</summary>
    protected abstract void AskToStop();

    private void Work()
    {
        Run();
        if (StopsHost)
        {
            host.StopApplication();
        }
    }
}

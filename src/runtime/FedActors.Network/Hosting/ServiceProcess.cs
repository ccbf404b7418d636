using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace FedActors.Network.Hosting;

/// <summary>Runs a seed node or a site's node under a service manager: systemd (<c>Type=notify</c>) or Windows.</summary>
internal static class ServiceProcess
{
    /// <summary>Runs until the work ends, or the service manager stops it.</summary>
    /// <param name="work">The work, which calls its argument once it has started. Its exceptions are rethrown here.</param>
    /// <param name="askToStop">Requests that the work stop. Its argument is the reason.</param>
    /// <param name="warn">Logs a failure to reach the service manager.</param>
    /// <param name="stopping">Cancelled when the work begins to stop.</param>
    public static T Run<T>(
        Func<Action, Task<T>> work, Action<string> askToStop, Action<string> warn, CancellationToken stopping)
    {
        var systemd = new SystemdReadiness(warn);
        using CancellationTokenRegistration registration = stopping.Register(systemd.Stopping);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>().AddWindowsService();

        // The hosted task enforces its own shutdown timeout.
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        Work<T>? member = null;
        builder.Services.AddSingleton<IHostedService>(services => member =
            new Work<T>(services.GetRequiredService<IHostApplicationLifetime>(), () => work(systemd.Ready), askToStop));
        using IHost host = builder.Build();
        host.Run();
        systemd.Stopping();
        return member!.Result;
    }

    private sealed class Work<T>(IHostApplicationLifetime host, Func<Task<T>> work, Action<string> askToStop)
        : MemberService(host)
    {
        private T? _result;
        private ExceptionDispatchInfo? _error;

        public T Result
        {
            get
            {
                _error?.Throw();
                return _result!;
            }
        }

        protected override async Task RunAsync()
        {
            try
            {
                _result = await work();
            }
            catch (Exception error)
            {
                _error = ExceptionDispatchInfo.Capture(error);
            }
        }

        protected override void AskToStop() => askToStop("the service manager requested a stop");
    }

    /// <summary>
    /// Leaves signal handling to the hosted code, which treats the first and second termination signals differently.
    /// </summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

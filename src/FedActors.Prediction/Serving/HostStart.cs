using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Serving;

/// <summary>
/// An <c>IHostedService</c> that runs an action when the host starts. It is bound late, so that a program without a host needs no
/// hosting package.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives a class from it.")]
internal class HostStart : DispatchProxy
{
    private const string HostedService = "Microsoft.Extensions.Hosting.IHostedService, Microsoft.Extensions.Hosting.Abstractions";

    private Action? _start;

    /// <param name="start">Gets the services of a new scope, because a test may have registered a scoped fake.</param>
    public static void Add(IServiceCollection services, Action<IServiceProvider> start)
    {
        if (Type.GetType(HostedService) is not { } contract)
        {
            return;
        }

        services.AddSingleton(contract, provider =>
        {
            var service = (HostStart)Create(contract, typeof(HostStart));
            service._start = () =>
            {
                using IServiceScope scope = provider.CreateScope();
                start(scope.ServiceProvider);
            };
            return service;
        });
    }

    protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod?.Name == "StartAsync")
        {
            _start!();
        }

        return Task.CompletedTask;
    }
}

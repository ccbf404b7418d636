using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace FedActors.Hosting;

/// <summary>Runs the health checks from <c>AddAkka</c> in the host, against the current actor system.</summary>
internal static class ActorHealth
{
    /// <summary>Adds the checks to the host's. A name that is in use gets a prefix, because a host refuses duplicates.</summary>
    public static void Register(ICollection<HealthCheckRegistration> host, OwnActors actors)
    {
        foreach (HealthCheckRegistration check in actors.ListHealthChecks())
        {
            string name = check.Name;
            if (host.Any(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
            {
                name = $"fedactors.{name}";
                actors.Warn($"The host already has a health check {check.Name}, so the one from AddAkka is reported as {name}.");
            }

            host.Add(new HealthCheckRegistration(
                name, scope => Create(check.Name, actors.Running, scope), check.FailureStatus, check.Tags, check.Timeout));
        }
    }

    private static IHealthCheck Create(string name, ActorServices? running, IServiceProvider scope) =>
        running?.ListHealthChecks().FirstOrDefault(check => check.Name == name)?.Factory(running.Within(scope))
        ?? new NotRunning();

    private sealed class NotRunning : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
            Task.FromResult(new HealthCheckResult(context.Registration.FailureStatus, "AddAkka's actors are not running"));
    }
}

using FedActors.Analyses.Methods;
using FedActors.Configuration.Options;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Hosting;

/// <summary>
/// Installs the analysis methods registered in a program's services, in addition to those named in the member's configuration.
/// </summary>
internal static class HostedMethods
{
    /// <exception cref="MalformedInputException">Two analysis methods are registered for one analysis.kind.</exception>
    public static FederationOptions AddTo(FederationOptions options, IServiceProvider program)
    {
        IEnumerable<IAnalysisMethod> methods = program.GetServices<IAnalysisMethod>();
        try
        {
            return options with { Methods = methods.Aggregate(options.Methods, (installed, method) => installed.With(method)) };
        }
        catch (ArgumentException error)
        {
            throw new MalformedInputException(nameof(FedActorsOptions.AddAnalysis), error.Message);
        }
    }
}

using FedActors.Analyses.Methods;
using FedActors.Configuration.Options;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Hosting;

/// <summary>Installs the analysis methods among a program's services, beside those that its member's file names.</summary>
internal static class HostedMethods
{
    /// <exception cref="MalformedInputException">Two methods have the same kind.</exception>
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

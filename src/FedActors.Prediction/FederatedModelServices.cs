using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors;

/// <summary>Registers models for dependency injection.</summary>
public static class FederatedModelServices
{
    /// <summary>
    /// Registers a singleton <see cref="IFederatedModel{TRow}"/>. It reads its file when the host starts or, without a host,
    /// when it is first resolved.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="path">The model file.</param>
    /// <param name="reload">
    /// Whether to look at the file every second, and to serve each new model. The file need not exist yet. A model that is
    /// damaged, needs other columns or predicts something else is logged as an error, and the old one keeps serving. Each class
    /// keeps its place in the scores.
    /// </param>
    /// <param name="prepare">Is applied to each model, for example to give it its network or its intervals.</param>
    /// <param name="key">A service key, if several models score the same type.</param>
    /// <example>
    /// <code>
    /// builder.Services.AddFederatedModel&lt;Patient&gt;("model.safetensors", reload: true);
    /// app.MapPost("/risk", (Patient patient, IFederatedModel&lt;Patient&gt; model) =&gt; model.Predict(patient));
    /// </code>
    /// </example>
    public static IServiceCollection AddFederatedModel<TRow>(
        this IServiceCollection services, string path, bool reload = false, Func<FederatedModel, FederatedModel>? prepare = null,
        object? key = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        string file = Path.GetFullPath(path);
        HostStart.Add(services, provider => provider.GetKeyedService<IFederatedModel<TRow>>(key));
        return services.AddKeyedSingleton<IFederatedModel<TRow>>(key, (provider, _) =>
        {
            ILogger log = provider.GetService<ILoggerFactory>()?.CreateLogger("FedActors.Prediction") ?? NullLogger.Instance;
            TimeProvider? watch = reload ? provider.GetService<TimeProvider>() ?? TimeProvider.System : null;
            return new ServedModel<TRow>(file, prepare ?? (model => model), watch, log);
        });
    }
}

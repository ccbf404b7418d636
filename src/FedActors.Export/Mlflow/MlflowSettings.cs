using System.Net.Http.Headers;
using System.Net.Security;

namespace FedActors.Export.Mlflow;

/// <summary>A tracking server as MLflow's own clients are told of it, by the environment.</summary>
/// <param name="Credentials">What it is shown; null for none.</param>
internal sealed record MlflowSettings(Uri Server, AuthenticationHeaderValue? Credentials, SslClientAuthenticationOptions Tls)
{
    /// <summary>The name of the experiment that runs belong to.</summary>
    public string? Experiment { get; init; }

    public string? ExperimentId { get; init; }

    public string? Workspace { get; init; }

    /// <summary>Reads the variables; null where none names a server that speaks HTTP.</summary>
    /// <param name="say">Told of an address or a certificate that is none.</param>
    public static MlflowSettings? Of(Func<string, string?> environment, Action<string> say)
    {
        string? Given(string name) => environment(name) is { Length: > 0 } value ? value : null;
        if (Given("MLFLOW_TRACKING_URI") is not { } written)
        {
            return null;
        }

        if (!Uri.TryCreate(written, UriKind.Absolute, out Uri? server) || (server.Scheme != Uri.UriSchemeHttp && server.Scheme != Uri.UriSchemeHttps))
        {
            // It may hold a password and is not repeated.
            say("MLflow is not told of this run: MLFLOW_TRACKING_URI is no address of a tracking server; wanted is http or https, for example http://127.0.0.1:5000");
            return null;
        }

        string? user = Given("MLFLOW_TRACKING_USERNAME"), password = Given("MLFLOW_TRACKING_PASSWORD");
        string? pair = user is not null ? $"{user}:{password}" : server.UserInfo.Length > 0 ? Uri.UnescapeDataString(server.UserInfo) : null;
        AuthenticationHeaderValue? credentials = pair is not null ? new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair)))
            : Given("MLFLOW_TRACKING_TOKEN") is { } token ? new AuthenticationHeaderValue("Bearer", token) : null;
        var address = new Uri(server.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/') + "/");
        try
        {
            return new MlflowSettings(address, credentials, MlflowTls.Of(Given))
            {
                Experiment = Given("MLFLOW_EXPERIMENT_NAME"),
                ExperimentId = Given("MLFLOW_EXPERIMENT_ID"),
                Workspace = Given("MLFLOW_WORKSPACE"),
            };
        }
        catch (IOException error)
        {
            say($"MLflow is not told of this run: {error.Message}");
            return null;
        }
    }
}

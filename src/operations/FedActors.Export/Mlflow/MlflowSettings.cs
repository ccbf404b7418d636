using System.Net.Http.Headers;
using System.Net.Security;

namespace FedActors.Export.Mlflow;

/// <summary>The settings of a tracking server, from the environment variables that MLflow's own clients use.</summary>
/// <param name="Credentials">The Authorization header, or null for none.</param>
internal sealed record MlflowSettings(Uri Server, AuthenticationHeaderValue? Credentials, SslClientAuthenticationOptions Tls)
{
    /// <summary>The name of the MLflow experiment that exported runs are added to.</summary>
    public string? Experiment { get; init; }

    public string? ExperimentId { get; init; }

    public string? Workspace { get; init; }

    /// <summary>Reads the environment variables. Returns null if they do not specify an HTTP or HTTPS server.</summary>
    /// <param name="say">Receives a warning if the address or a certificate is invalid.</param>
    public static MlflowSettings? Of(Func<string, string?> environment, Action<string> say)
    {
        string? Given(string name) => environment(name) is { Length: > 0 } value ? value : null;
        if (Given("MLFLOW_TRACKING_URI") is not { } written)
        {
            return null;
        }

        if (Core.LoginAddress.ParseWeb(written) is not { } server)
        {
            string advice =
                written.Contains('@') ? ". Put a password into MLFLOW_TRACKING_PASSWORD, and write any other @ as %40" : "";

            // The address may contain a password, so the warning does not include it.
            say("This run will not be exported to MLflow: MLFLOW_TRACKING_URI must be an http or https address, for example "
                + $"http://127.0.0.1:5000{advice}");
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
            say($"This run will not be exported to MLflow: {error.Message}");
            return null;
        }
    }
}

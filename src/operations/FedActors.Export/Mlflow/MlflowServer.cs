using System.Net;
using System.Text.Json.Nodes;

namespace FedActors.Export.Mlflow;

/// <summary>
/// A client for the REST API of an MLflow tracking server. Methods throw <see cref="IOException"/> if the server rejects the
/// request or is unreachable.
/// </summary>
internal sealed class MlflowServer(MlflowSettings settings) : IDisposable
{
    private const int AnswerBytesMax = 16 << 20, DetailMax = 300;
    private const string NotMlflow = "the address is not an MLflow tracking server; set MLFLOW_TRACKING_URI to your server's "
        + "base URL, for example http://127.0.0.1:5000";

    private long _answers;

    private readonly HttpClient _http = new(new SocketsHttpHandler { SslOptions = settings.Tls }) { Timeout = Timeout, MaxResponseContentBufferSize = AnswerBytesMax };

    /// <summary>The timeout of one request.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(15);

    /// <summary>The number of responses received.</summary>
    public long Answers => Interlocked.Read(ref _answers);

    public string Address => settings.Server.ToString().TrimEnd('/');

    /// <summary>Posts a request, such as <c>runs/create</c>, and returns the response.</summary>
    public JsonNode Post(string path, JsonObject body) => Ask(path, body)!;

    /// <summary>
    /// Returns the ID of the configured experiment. If the experiment is specified by name instead of ID, it is created if
    /// necessary.
    /// </summary>
    public string Experiment()
    {
        string name = settings.Experiment ?? "Default";
        JsonNode? found = settings.ExperimentId is { } id
            ? Ask($"experiments/get?experiment_id={Uri.EscapeDataString(id)}")?["experiment"] ?? throw new IOException(
                $"MLFLOW_EXPERIMENT_ID is {id}, but there is no such experiment")
            : Ask($"experiments/get-by-name?experiment_name={Uri.EscapeDataString(name)}")?["experiment"];
        if (found is null)
        {
            return Post("experiments/create", new JsonObject { ["name"] = name })["experiment_id"]!.GetValue<string>();
        }

        if (settings is { ExperimentId: not null, Experiment: not null } && (string?)found["name"] != name)
        {
            throw new IOException($"MLFLOW_EXPERIMENT_ID refers to \"{found["name"]}\", but MLFLOW_EXPERIMENT_NAME is "
                + $"\"{name}\"; set only one of them");
        }

        return IsDeleted(found) ? throw new IOException($"the experiment \"{found["name"]}\" has been deleted; restore it in "
            + "MLflow, or choose another experiment") : found["experiment_id"]!.GetValue<string>();
    }

    /// <summary>Whether the run has been deleted in MLflow.</summary>
    public bool HasDeleted(string run) => Ask($"runs/get?run_id={Uri.EscapeDataString(run)}")?["run"]?["info"] is not { } info || IsDeleted(info);

    public void Dispose() => _http.Dispose();

    private static bool IsDeleted(JsonNode thing) => (string?)thing["lifecycle_stage"] == "deleted";

    /// <summary>
    /// Sends a POST request, or a GET request if there is no body. Returns null if a GET finds no such resource.
    /// </summary>
    private JsonObject? Ask(string path, JsonObject? body = null)
    {
        (HttpStatusCode status, string text) = Send(path, body);
        JsonObject? answer = Parse(text);
        string refusal = $"the server returned status {(int)status} for {path.Split('?')[0]}";
        return status switch
        {
            HttpStatusCode.OK or HttpStatusCode.NotFound when answer is null => throw new IOException(NotMlflow),
            HttpStatusCode.OK => answer,
            HttpStatusCode.NotFound when body is null && $"{answer["error_code"]}" == "RESOURCE_DOES_NOT_EXIST" => null,
            HttpStatusCode.Unauthorized => throw new IOException($"{refusal}: check MLFLOW_TRACKING_USERNAME and "
                + "MLFLOW_TRACKING_PASSWORD, or MLFLOW_TRACKING_TOKEN"),
            _ => throw new IOException($"{refusal}: {Core.ShownText.OneLine(answer?["message"]?.ToString() ?? text, DetailMax, ' ')}"),
        };
    }

    private (HttpStatusCode Status, string Text) Send(string path, JsonObject? body)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, new Uri(settings.Server, $"api/2.0/mlflow/{path}"));
        request.Headers.Authorization = settings.Credentials;
        if (settings.Workspace is { } workspace)
        {
            request.Headers.Add("X-MLflow-Workspace", workspace);
        }

        request.Content = body is null ? null : new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        try
        {
            using HttpResponseMessage answer = _http.Send(request);
            Interlocked.Increment(ref _answers);
            using var reader = new StreamReader(answer.Content.ReadAsStream());
            return (answer.StatusCode, reader.ReadToEnd());
        }
        catch (OperationCanceledException)
        {
            throw new IOException($"the server did not respond within {_http.Timeout.TotalSeconds:0} s");
        }
        catch (HttpRequestException error)
        {
            string cause = Core.LoginAddress.HideIn(error.GetBaseException().Message).TrimEnd('.');
            throw new IOException(error.HttpRequestError switch
            {
                HttpRequestError.SecureConnectionError => $"{cause}. To trust a private certificate authority, set "
                    + $"{MlflowTls.ServerVariable}",
                HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError => cause,
                _ when settings.Server.Scheme == Uri.UriSchemeHttps && settings.Tls.ClientCertificateContext is null =>
                    $"{cause}. If the server requires a client certificate, set {MlflowTls.ClientVariable}",
                _ => cause,
            });
        }
    }

    private static JsonObject? Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

using System.Net;
using System.Text.Json.Nodes;

namespace FedActors.Export.Mlflow;

/// <summary>MLflow's tracking server, by its REST interface. Each method throws an <see cref="IOException"/> where the server refuses, or is not there.</summary>
internal sealed class MlflowServer(MlflowSettings settings) : IDisposable
{
    private const int AnswerBytesMax = 16 << 20, DetailMax = 300;
    private const string NotMlflow = "no tracking server answers there; MLFLOW_TRACKING_URI is the address of MLflow's first page";

    private long _answers;

    private readonly HttpClient _http = new(new SocketsHttpHandler { SslOptions = settings.Tls }) { Timeout = Timeout, MaxResponseContentBufferSize = AnswerBytesMax };

    /// <summary>How long one request may take.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(15);

    /// <summary>How many requests it has answered.</summary>
    public long Answers => Interlocked.Read(ref _answers);

    public string Address => settings.Server.ToString().TrimEnd('/');

    /// <summary>Sends a request, such as runs/create.</summary>
    /// <returns>The answer.</returns>
    public JsonNode Post(string path, JsonObject body) => Ask(path, body)!;

    /// <summary>The number of the experiment that settings name. One that they name by its name alone is made where there is none.</summary>
    public string Experiment()
    {
        string name = settings.Experiment ?? "Default";
        JsonNode? found = settings.ExperimentId is { } id
            ? Ask($"experiments/get?experiment_id={Uri.EscapeDataString(id)}")?["experiment"] ?? throw new IOException($"MLFLOW_EXPERIMENT_ID is {id}, and there is no such experiment")
            : Ask($"experiments/get-by-name?experiment_name={Uri.EscapeDataString(name)}")?["experiment"];
        if (found is null)
        {
            return Post("experiments/create", new JsonObject { ["name"] = name })["experiment_id"]!.GetValue<string>();
        }

        if (settings is { ExperimentId: not null, Experiment: not null } && (string?)found["name"] != name)
        {
            throw new IOException($"MLFLOW_EXPERIMENT_ID is that of \"{found["name"]}\", and MLFLOW_EXPERIMENT_NAME is \"{name}\"; set only one of them");
        }

        return IsDeleted(found) ? throw new IOException($"the experiment \"{found["name"]}\" is deleted; restore it there, or name another") : found["experiment_id"]!.GetValue<string>();
    }

    /// <summary>Whether somebody has deleted that run there.</summary>
    public bool HasDeleted(string run) => Ask($"runs/get?run_id={Uri.EscapeDataString(run)}")?["run"]?["info"] is not { } info || IsDeleted(info);

    public void Dispose() => _http.Dispose();

    private static bool IsDeleted(JsonNode thing) => (string?)thing["lifecycle_stage"] == "deleted";

    /// <summary>Posts the body, or looks something up where there is none; null says that it does not exist.</summary>
    private JsonObject? Ask(string path, JsonObject? body = null)
    {
        (HttpStatusCode status, string text) = Send(path, body);
        JsonObject? answer = Parse(text);
        string refusal = $"it answers {(int)status} to {path.Split('?')[0]}";
        return status switch
        {
            HttpStatusCode.OK or HttpStatusCode.NotFound when answer is null => throw new IOException(NotMlflow),
            HttpStatusCode.OK => answer,
            HttpStatusCode.NotFound when body is null && $"{answer["error_code"]}" == "RESOURCE_DOES_NOT_EXIST" => null,
            HttpStatusCode.Unauthorized => throw new IOException($"{refusal}: it wants the right MLFLOW_TRACKING_USERNAME and MLFLOW_TRACKING_PASSWORD, or MLFLOW_TRACKING_TOKEN"),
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
            throw new IOException($"it has not answered within {_http.Timeout.TotalSeconds:0} s");
        }
        catch (HttpRequestException error)
        {
            string cause = error.GetBaseException().Message.TrimEnd('.');
            throw new IOException(error.HttpRequestError switch
            {
                HttpRequestError.SecureConnectionError => $"{cause}. {MlflowTls.ServerVariable} names an authority of your own",
                HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError => cause,
                _ when settings.Server.Scheme == Uri.UriSchemeHttps && settings.Tls.ClientCertificateContext is null => $"{cause}. If it asks for a certificate, name one by {MlflowTls.ClientVariable}",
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

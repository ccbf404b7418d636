using System.Net.Http.Headers;
using System.Net;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Client;

/// <summary>
/// An operator's questions and wishes, and what a node may ask and say beside its session. Any seed answers them, so the list is asked in turn until one does. Safe for many threads.
/// </summary>
internal sealed class SeedClient
{
    // A thousand rounds or ten thousand members with their words.
    private const int AnswerBytesMax = 1 << 24;

    // The second for each mebibyte that is sent.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10), UploadTimeout = TimeSpan.FromSeconds(10);

    private readonly PeerTransport _transport;

    public SeedClient(PeerTransport transport, IReadOnlyList<string> seeds)
    {
        _transport = transport;
        Seeds = [.. seeds.Select(seed => SeedRoute.Parse(seed)
            ?? throw new ArgumentException($"'{seed}' is no address of a seed; write it like https://seed-1.example:7443.", nameof(seeds)))];
        ArgumentOutOfRangeException.ThrowIfZero(Seeds.Count, nameof(seeds));
    }

    public IReadOnlyList<Uri> Seeds { get; }

    /// <summary>The lane whose briefs are asked for; see <see cref="NodeLinkOptions.Lane"/>.</summary>
    public string? Lane { get; init; }

    /// <summary>The seed that leads, as far as known; questions that only it answers go there first. It need not be listed.</summary>
    public Uri? Leader { get; set; }

    /// <summary>How the cluster stands, as the first seed that answers sees it.</summary>
    /// <exception cref="NoSeedException">None answered.</exception>
    /// <exception cref="ProblemException">One refused in words.</exception>
    public Task<SeedStatus> StatusAsync(CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Status, AdminJson.Default.SeedStatus, cancellation);

    public Task<IReadOnlyList<MemberRow>> MembersAsync(CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Members, AdminJson.Default.IReadOnlyListMemberRow, cancellation);

    public Task<RunStatus> StatusOfAsync(string run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.StatusOf(run), AdminJson.Default.RunStatus, cancellation);

    public Task<IReadOnlyList<MemberRow>> MembersOfAsync(string? run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.MembersOf(run), AdminJson.Default.IReadOnlyListMemberRow, cancellation);

    public Task<IReadOnlyList<RunRow>> RunsAsync(CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Runs, AdminJson.Default.IReadOnlyListRunRow, cancellation);

    public Task<IReadOnlyList<RoundRow>> RoundsAsync(string run, int from = 1, int count = 100, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Rounds(run, from, count), AdminJson.Default.IReadOnlyListRoundRow, cancellation);

    public Task<ModelPlace> ModelAsync(string run, int? round = null, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Model(run, round), AdminJson.Default.ModelPlace, cancellation);

    /// <summary>Which model a run has, and which update of the site that asks has counted last; a seed of an earlier release leaves that out.</summary>
    public Task<ModelPlace> LastModelAsync(string run, CancellationToken cancellation) =>
        AskAsync(AdminPaths.Model(run, counted: true), AdminJson.Default.ModelPlace, cancellation);

    public Task<CentresSummary> CentresAsync(string run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Centres(run), AdminJson.Default.CentresSummary, cancellation);

    public Task<CentreReport> ReportAsync(string run, CentreReport report, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Put, AdminPaths.Centres(run), JsonSerializer.SerializeToUtf8Bytes(report, AdminJson.Default.CentreReport), AdminJson.Default.CentreReport, cancellation);

    /// <summary>How a run reads tables; its JSON is the caller's to know.</summary>
    public Task<T> SchemaAsync<T>(string run, JsonTypeInfo<T> type, CancellationToken cancellation = default) => AskAsync(AdminPaths.Schema(run), type, cancellation);

    /// <summary>What the rows of all sites of a run are like; as above.</summary>
    public Task<T> StatisticsAsync<T>(string run, JsonTypeInfo<T> type, CancellationToken cancellation = default) => AskAsync(AdminPaths.Statistics(run), type, cancellation);

    /// <summary>The result of a run of analyses; as above.</summary>
    /// <param name="waits">Whether the seed waits a moment for a run that has not ended.</param>
    public Task<T> ResultAsync<T>(string? run, bool waits, JsonTypeInfo<T> type, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.ResultOf(run, waits), type, cancellation);

    /// <summary>Stops a run of analyses, and starts it again without some sites.</summary>
    public Task<RunRow> RestartAsync(string run, RestartOrder order, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Post, AdminPaths.Restart(run), JsonSerializer.SerializeToUtf8Bytes(order, AdminJson.Default.RestartOrder),
        AdminJson.Default.RunRow, cancellation);

    /// <summary>Tells the seed that leads what this node's table is like, or asks what it wants of the node.</summary>
    /// <param name="table">JSON of the node's; null to ask only.</param>
    /// <param name="after">The version of the last answer: a later one is waited for, for a moment. -1 takes what there is.</param>
    public Task<T> BriefAsync<T>(byte[]? table, int after, JsonTypeInfo<T> answer, CancellationToken cancellation = default) =>
        AskLeaderAsync(
            LaneQuery.Add($"{After(AdminPaths.Brief, after)}{(after < 0 ? '?' : '&')}{WirePaths.ProtocolQuery}={ProtocolVersion.Current}", Lane),
            table, answer, cancellation);

    /// <summary>The runs that are led beside the queue.</summary>
    /// <param name="after">As for <see cref="BriefAsync"/>.</param>
    public Task<ConcurrentRunList> ConcurrentRunsAsync(int after, CancellationToken cancellation = default) =>
        AskLeaderAsync(After(WirePaths.ConcurrentRuns, after), null, AdminJson.Default.ConcurrentRunList, cancellation);

    /// <summary>Has a run led when the present one has ended.</summary>
    public Task<RunRow> StartAsync(string settings, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Post, AdminPaths.Runs, JsonSerializer.SerializeToUtf8Bytes(new RunOrder(settings), AdminJson.Default.RunOrder), AdminJson.Default.RunRow, cancellation);

    /// <summary>Has a run led now, beside the others.</summary>
    public Task<RunRow> StartNowAsync(string settings, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Post, AdminPaths.StartNow, JsonSerializer.SerializeToUtf8Bytes(new RunOrder(settings), AdminJson.Default.RunOrder),
        AdminJson.Default.RunRow, cancellation);

    /// <summary>Gives the cluster the weights that a run is to start from.</summary>
    public Task<KeptModel> KeepAsync(Sha256Digest digest, TensorFile model, CancellationToken cancellation = default) =>
        AskEachAsync(Seeds, seed => AskOneAsync(
            seed, HttpMethod.Put, $"{AdminPaths.FirstModels}/{digest}", () => new ModelContent(model), AdminJson.Default.KeptModel, cancellation),
            cancellation);

    public Task<WishOrder> WishAsync(string run, RunWish wish, CancellationToken cancellation = default) =>
        WishAsync(run, new WishOrder(wish.ToString().ToLowerInvariant()), cancellation);

    public Task<WishOrder> WishAsync(string run, WishOrder order, CancellationToken cancellation = default)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(order, AdminJson.Default.WishOrder);
        return AskAsync(Seeds, HttpMethod.Post, AdminPaths.Wish(run), body, AdminJson.Default.WishOrder, cancellation);
    }

    /// <summary>
    /// Writes a model to a file, by way of a file beside it with the ending .part; a later call goes on where an earlier one was cut off.
    /// </summary>
    /// <param name="path">The file; replaced where it exists, and only once the whole model is there and has its digest.</param>
    /// <returns>The file's length in bytes.</returns>
    public async Task<long> ExportAsync(ModelPlace model, string path, CancellationToken cancellation = default)
    {
        var export = new ModelExport(_transport, Sha256Digest.Parse(model.Digest), path);
        return await export.RunAsync(Seeds, cancellation);
    }

    /// <summary>Passes a request on to the first seed that can be reached, and gives its answer as it is, a refusal too.</summary>
    public Task<SeedAnswer> PassOnAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellation = default) =>
        AskEachAsync(Seeds, seed => SendAsync(seed, method, path, Json(body), isRefusalPassedOn: true, cancellation), cancellation);

    private Task<T> AskAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        AskAsync(Seeds, HttpMethod.Get, path, null, type, cancellation);

    private Task<T> AskAsync<T>(
        IReadOnlyList<Uri> seeds, HttpMethod method, string path, byte[]? body, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        AskEachAsync(seeds, seed => AskOneAsync(seed, method, path, Json(body), type, cancellation), cancellation);

    private static string After(string path, int version) => version < 0 ? path : $"{path}?after={version}";

    /// <summary>A leader that a refusal names is asked first the next time.</summary>
    private Task<T> AskLeaderAsync<T>(string path, byte[]? body, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        AskEachAsync(Leader is { } leader ? [.. Seeds.Prepend(leader).Distinct()] : Seeds, async seed =>
        {
            try
            {
                T answer = await AskOneAsync(seed, body is null ? HttpMethod.Get : HttpMethod.Put, path, Json(body), type, cancellation);
                Leader = seed;
                return answer;
            }
            catch (ProblemException error) when (error.Problem.Leader is { } named)
            {
                Leader = SeedRoute.Parse(named);
                throw;
            }
        }, cancellation);

    private static Func<HttpContent>? Json(byte[]? body) =>
        body is null ? null : () => new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };

    private async Task<T> AskEachAsync<T>(IReadOnlyList<Uri> seeds, Func<Uri, Task<T>> ask, CancellationToken cancellation)
    {
        var reasons = new List<string>();
        ProblemException? refused = null;
        foreach (Uri seed in seeds)
        {
            try
            {
                return await ask(seed);
            }
            catch (ProblemException error) when (error.Problem.Retryable)
            {
                // Another seed may be able to.
                refused = error;
                reasons.Add(_transport.Explain(error, seed));
            }
            catch (Exception error) when (error is not ProblemException && DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested)
            {
                reasons.Add(_transport.Explain(error, seed));
            }
        }

        throw refused is not null && reasons.Count == 1 ? refused : new NoSeedException(reasons);
    }

    private async Task<T> AskOneAsync<T>(
        Uri seed, HttpMethod method, string path, Func<HttpContent>? body, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        SeedAnswer answer = await SendAsync(seed, method, path, body, isRefusalPassedOn: false, cancellation);
        try
        {
            return JsonSerializer.Deserialize(answer.Body, type) ?? throw new WireException(Reasons.Malformed, "the answer is null.");
        }
        catch (JsonException error)
        {
            throw new WireException(Reasons.Malformed, $"the answer to {path} is not what this release knows: {error.Message}");
        }
    }

    private async Task<SeedAnswer> SendAsync(Uri seed, HttpMethod method, string path, Func<HttpContent>? body, bool isRefusalPassedOn, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, new Uri(seed, path)) { Version = HttpVersion.Version11, Content = body?.Invoke() };
        double mebibytes = (request.Content?.Headers.ContentLength ?? 0) / (double)(1 << 20);
        using var clock = new TransferClock(AnswerTimeout + (UploadTimeout * mebibytes), cancellation);
        using HttpResponseMessage response = await _transport.Bulk.SendAsync(request, clock.Token);
        if (response.StatusCode != HttpStatusCode.OK && !isRefusalPassedOn)
        {
            throw await ProblemException.ReadAsync(response, clock.Token);
        }

        await using Stream stream = await response.Content.ReadAsStreamAsync(clock.Token);
        var answer = new ArrayBufferWriter<byte>();
        int read;
        while ((read = await stream.ReadAsync(answer.GetMemory(1 << 14), clock.Token)) > 0)
        {
            clock.Wind();
            answer.Advance(read);
            if (answer.WrittenCount > AnswerBytesMax)
            {
                throw new WireException(Reasons.TooLarge, $"the answer has more than {AnswerBytesMax} bytes.");
            }
        }

        string? policy = response.Headers.TryGetValues("Content-Security-Policy", out IEnumerable<string>? policies) ? policies.First() : null;
        return new SeedAnswer((int)response.StatusCode, response.Content.Headers.ContentType?.ToString(), policy, answer.WrittenSpan.ToArray());
    }
}

/// <summary>What a seed has answered, as it came.</summary>
/// <param name="Policy">The content security policy of a page; null for anything else.</param>
internal sealed record SeedAnswer(int Status, string? ContentType, string? Policy, byte[] Body);

/// <summary>No seed of the list answered; the message says of each why.</summary>
internal sealed class NoSeedException(IReadOnlyList<string> reasons)
    : Exception($"no seed answered: {string.Join(" ", reasons.Distinct(StringComparer.Ordinal))}");

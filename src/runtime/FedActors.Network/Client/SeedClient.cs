using System.Net.Http.Headers;
using System.Net;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Client;

/// <summary>
/// The HTTP client for operator requests and for a node's requests outside its session. Any seed node can answer, so the seed
/// nodes are tried in turn. Thread-safe.
/// </summary>
internal sealed class SeedClient
{
    // The response size limit, which is large enough for a thousand rounds or ten thousand members.
    private const int AnswerBytesMax = 1 << 24;

    // The timeout for a request is AnswerTimeout, plus UploadTimeout for each mebibyte of the request body.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10), UploadTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromMinutes(5);

    private readonly PeerTransport _transport;

    public SeedClient(PeerTransport transport, IReadOnlyList<string> seeds)
    {
        _transport = transport;
        Seeds = [.. seeds.Select(seed => SeedUri.Parse(seed)
            ?? throw new ArgumentException(
                $"'{LoginAddress.Quote(seed)}' is not a valid seed node address; use {SeedUri.Rule}.", nameof(seeds)))];
        ArgumentOutOfRangeException.ThrowIfZero(Seeds.Count, nameof(seeds));
    }

    public IReadOnlyList<Uri> Seeds { get; }

    /// <summary>
    /// The concurrent run or run queue for which run descriptions are requested. See <see cref="NodeLinkOptions.Lane"/>.
    /// </summary>
    public string? Lane { get; init; }

    /// <summary>
    /// The last known leader, which is tried first for requests that only the leader answers. It need not be one of the
    /// configured seed nodes.
    /// </summary>
    public Uri? Leader { get; set; }

    private IReadOnlyList<Uri> LeaderFirst => Leader is { } leader ? [.. Seeds.Prepend(leader).Distinct()] : Seeds;

    /// <summary>Returns the cluster's status as seen by the first seed node that responds.</summary>
    /// <exception cref="NoSeedException">No seed node responded.</exception>
    /// <exception cref="ProblemException">A seed node refused the request.</exception>
    public Task<SeedStatus> StatusAsync(CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Status, AdminJson.Default.SeedStatus, cancellation);

    /// <summary>Like <see cref="StatusAsync"/>, with the address that answered.</summary>
    public Task<(Uri Seed, SeedStatus Status)> LocatedStatusAsync() => AskEachAsync(Seeds, async seed =>
        (seed, await AskOneAsync(seed, HttpMethod.Get, AdminPaths.Status, null, AdminJson.Default.SeedStatus, default)), default);

    public Task<IReadOnlyList<MemberRow>> MembersAsync(CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Members, AdminJson.Default.IReadOnlyListMemberRow, cancellation);

    public Task<RunStatus> StatusOfAsync(string run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.StatusOf(run), AdminJson.Default.RunStatus, cancellation);

    public Task<IReadOnlyList<MemberRow>> MembersOfAsync(string? run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.MembersOf(run), AdminJson.Default.IReadOnlyListMemberRow, cancellation);

    public Task<IReadOnlyList<RunRow>> RunsAsync(CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Runs, AdminJson.Default.IReadOnlyListRunRow, cancellation);

    /// <summary>Returns a page of runs.</summary>
    public Task<IReadOnlyList<RunRow>> RunsAsync(RunFilter filter, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.RunsOf(filter), AdminJson.Default.IReadOnlyListRunRow, cancellation);

    /// <summary>Returns a run's status. If the run has not ended, the seed node first waits briefly for a change.</summary>
    public Task<RunStatus> NextStatusAsync(string run, CancellationToken cancellation = default) =>
        AskAsync($"{AdminPaths.StatusOf(run)}?wait=true", AdminJson.Default.RunStatus, cancellation);

    public Task<AuditPage> AuditAsync(int after) =>
        AskAsync(After(AdminPaths.Audit, after), AdminJson.Default.AuditPage, default);

    public Task<RunRow> DeleteAsync(string run, CancellationToken cancellation = default) =>
        AskAsync(Seeds, HttpMethod.Post, AdminPaths.Delete(run), "{}"u8.ToArray(), AdminJson.Default.RunRow, cancellation);

    public Task<IReadOnlyList<RoundRow>> RoundsAsync(string run, int from = 1, int count = 100, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Rounds(run, from, count), AdminJson.Default.IReadOnlyListRoundRow, cancellation);

    public Task<ModelPlace> ModelAsync(string run, int? round = null, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Model(run, round), AdminJson.Default.ModelPlace, cancellation);

    /// <summary>Returns a run's model and the last round that counted this site's update.</summary>
    public Task<ModelPlace> LastModelAsync(string run, CancellationToken cancellation) =>
        AskAsync(AdminPaths.Model(run, counted: true), AdminJson.Default.ModelPlace, cancellation);

    public Task<CentresSummary> CentresAsync(string run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Centres(run), AdminJson.Default.CentresSummary, cancellation);

    public Task<CentreReport> ReportAsync(string run, CentreReport report, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Put, AdminPaths.Centres(run), JsonSerializer.SerializeToUtf8Bytes(report, AdminJson.Default.CentreReport), AdminJson.Default.CentreReport, cancellation);

    public Task<IReadOnlyList<ReleasedFailure>> FailuresAsync(string run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Failures(run), AdminJson.Default.IReadOnlyListReleasedFailure, cancellation);

    public Task<ReleasedFailure> ReleaseAsync(string run, ReleasedFailure failure, CancellationToken cancellation = default) =>
        AskAsync(Seeds, HttpMethod.Put, AdminPaths.Failures(run),
            JsonSerializer.SerializeToUtf8Bytes(failure, AdminJson.Default.ReleasedFailure), AdminJson.Default.ReleasedFailure,
            cancellation);

    /// <summary>Returns a run's schema, deserialised as the caller's type.</summary>
    public Task<T> SchemaAsync<T>(string run, JsonTypeInfo<T> type, CancellationToken cancellation = default) => AskAsync(AdminPaths.Schema(run), type, cancellation);

    /// <summary>Returns the column statistics over all of a run's sites, deserialised as the caller's type.</summary>
    public Task<T> StatisticsAsync<T>(string run, JsonTypeInfo<T> type, CancellationToken cancellation = default) => AskAsync(AdminPaths.Statistics(run), type, cancellation);

    /// <summary>Returns the result of an analysis run, deserialised as the caller's type.</summary>
    /// <param name="waits">Whether the seed node waits briefly if the run has not ended.</param>
    public Task<T> ResultAsync<T>(string? run, bool waits, JsonTypeInfo<T> type, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.ResultOf(run, waits), type, cancellation);

    /// <summary>Returns the result of a run, or the trees that it has grown so far.</summary>
    public Task<T> ResultSoFarAsync<T>(string run, JsonTypeInfo<T> type) =>
        AskAsync($"{AdminPaths.ResultOf(run, waits: false)}&partial=true", type, default);

    public Task<Steering> SteerAsync(string run, Steering change) => AskAsync(
        Seeds, HttpMethod.Post, AdminPaths.Steering(run), JsonSerializer.SerializeToUtf8Bytes(change, AdminJson.Default.Steering),
        AdminJson.Default.Steering, default);

    /// <param name="instruction">Null only asks what the run waits for.</param>
    public Task<InstructionRequest> InstructAsync(string run, RoundInstruction? instruction, CancellationToken cancellation) =>
        instruction is null ? AskAsync(AdminPaths.Instruction(run), AdminJson.Default.InstructionRequest, cancellation)
        : AskAsync(Seeds, HttpMethod.Post, AdminPaths.Instruction(run),
            JsonSerializer.SerializeToUtf8Bytes(instruction, AdminJson.Default.RoundInstruction),
            AdminJson.Default.InstructionRequest, cancellation);

    public Task<RunOrder> ScenarioAsync(string run) => AskAsync(AdminPaths.Scenario(run), AdminJson.Default.RunOrder, default);

    public Task<RunLine> LineAsync(string run, CancellationToken cancellation = default) =>
        AskAsync(AdminPaths.Line(run), AdminJson.Default.RunLine, cancellation);

    /// <summary>Stops an analysis run and restarts it without the given sites.</summary>
    public Task<RunRow> RestartAsync(string run, RestartOrder order, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Post, AdminPaths.Restart(run), JsonSerializer.SerializeToUtf8Bytes(order, AdminJson.Default.RestartOrder),
        AdminJson.Default.RunRow, cancellation);

    /// <summary>
    /// Requests the run's description from the leader, and optionally sends a description of this node's data table.
    /// </summary>
    /// <param name="table">The table description as JSON; null to send nothing.</param>
    /// <param name="after">
    /// The version from the last response, to wait briefly for a newer version; -1 to return immediately.
    /// </param>
    public Task<T> BriefAsync<T>(byte[]? table, int after, JsonTypeInfo<T> answer, CancellationToken cancellation = default) =>
        AskLeaderAsync(LaneQuery.Add(WithProtocol(AdminPaths.Brief, after), Lane), table, answer, cancellation);

    /// <summary>Returns the active concurrent runs.</summary>
    /// <param name="after">The last version received; see <see cref="BriefAsync"/>.</param>
    public Task<ConcurrentRunList> ConcurrentRunsAsync(int after, CancellationToken cancellation = default) =>
        AskLeaderAsync(WithProtocol(WirePaths.ConcurrentRuns, after), null, AdminJson.Default.ConcurrentRunList, cancellation);

    public Task<MachineReceipt> ReportMachineAsync(MachineReport report, CancellationToken cancellation = default) =>
        AskAsync(LeaderFirst, HttpMethod.Put, AdminPaths.Machine,
            JsonSerializer.SerializeToUtf8Bytes(report, AdminJson.Default.MachineReport), AdminJson.Default.MachineReceipt,
            cancellation);

    /// <summary>Queues a run, which starts after the current run has ended.</summary>
    public Task<RunRow> StartAsync(string settings, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Post, AdminPaths.Runs, JsonSerializer.SerializeToUtf8Bytes(new RunOrder(settings), AdminJson.Default.RunOrder), AdminJson.Default.RunRow, cancellation);

    /// <summary>Starts a concurrent run immediately.</summary>
    public Task<RunRow> StartNowAsync(string settings, CancellationToken cancellation = default) => AskAsync(
        Seeds, HttpMethod.Post, AdminPaths.StartNow, JsonSerializer.SerializeToUtf8Bytes(new RunOrder(settings), AdminJson.Default.RunOrder),
        AdminJson.Default.RunRow, cancellation);

    /// <summary>Uploads the initial weights for a run.</summary>
    public Task<KeptModel> KeepAsync(Sha256Digest digest, TensorFile model, CancellationToken cancellation = default) =>
        AskEachAsync(Seeds, seed => AskOneAsync(
            seed, HttpMethod.Put, $"{AdminPaths.FirstModels}/{digest}", () => new ModelContent(model), AdminJson.Default.KeptModel, cancellation),
            cancellation);

    /// <summary>Uploads the archive with a run's code.</summary>
    public Task<KeptModel> KeepCodeAsync(Sha256Digest digest, ReadOnlyMemory<byte> archive) => AskEachAsync(
        Seeds,
        seed => AskOneAsync(
            seed, HttpMethod.Put, $"{AdminPaths.Code}/{digest}", () => new ReadOnlyMemoryContent(archive),
            AdminJson.Default.KeptModel, default),
        default);

    /// <summary>Returns the shape on which the sites agreed in the caller's last run with this request for data.</summary>
    public Task<T> ShapeAsync<T>(Sha256Digest request, string? project, JsonTypeInfo<T> type) => AskAsync(
        $"{AdminPaths.Shapes}/{request}{(project is null ? "" : $"?project={Uri.EscapeDataString(project)}")}", type, default);

    /// <summary>Downloads a blob like <see cref="ExportAsync"/>, from seed nodes that may send anything.</summary>
    /// <exception cref="MalformedInputException">The blob is too large, or has another digest.</exception>
    public Task DownloadAsync(Sha256Digest digest, string path, long bytesMax, CancellationToken cancellation) =>
        new ModelExport(_transport, digest, path) { BytesMax = bytesMax }.RunAsync(Seeds, cancellation);

    public Task<WishOrder> WishAsync(string run, RunWish wish, CancellationToken cancellation = default) =>
        WishAsync(run, new WishOrder(wish.ToString().ToLowerInvariant()), cancellation);

    public Task<WishOrder> WishAsync(string run, WishOrder order, CancellationToken cancellation = default)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(order, AdminJson.Default.WishOrder);
        return AskAsync(Seeds, HttpMethod.Post, AdminPaths.Wish(run), body, AdminJson.Default.WishOrder, cancellation);
    }

    /// <summary>
    /// Downloads a model to a file through a temporary .part file. A later call resumes an interrupted download.
    /// </summary>
    /// <param name="path">
    /// The destination. An existing file is replaced only after the whole model is downloaded and verified.
    /// </param>
    /// <returns>The file's length in bytes.</returns>
    public async Task<long> ExportAsync(ModelPlace model, string path, CancellationToken cancellation = default)
    {
        var export = new ModelExport(_transport, Sha256Digest.Parse(model.Digest), path);
        return await export.RunAsync(Seeds, cancellation);
    }

    /// <summary>Like <see cref="ExportAsync"/>, but leaves the verified .part file for the caller to read and delete.</summary>
    /// <returns>The path of that file.</returns>
    public async Task<string> DownloadBesideAsync(ModelPlace model, string path, CancellationToken cancellation)
    {
        var export = new ModelExport(_transport, Sha256Digest.Parse(model.Digest), path);
        await export.DownloadAsync(Seeds, cancellation);
        return export.Part;
    }

    /// <summary>Downloads the final model of a run that this site has trained.</summary>
    /// <param name="analysis">The model's analysis, if the run fits several.</param>
    /// <inheritdoc cref="StatusAsync" path="/exception"/>
    /// <param name="requireRoom">Gets the file's length before anything is written. It may throw to prevent that.</param>
    public async Task FetchFinalModelAsync(
        string run, string? analysis, string path, CancellationToken cancellation, Action<long>? requireRoom = null)
    {
        using HttpResponseMessage response = await AskEachAsync(
            LeaderFirst,
            seed => FinalModelFetch.AskAsync(_transport, seed.At(AdminPaths.FinalModel(run, analysis)), cancellation),
            cancellation);
        requireRoom?.Invoke(response.Content.Headers.ContentLength ?? 0);
        await FinalModelFetch.SaveAsync(response, path, cancellation);
    }

    /// <summary>Returns a response whose body can be of any size, and has not been read.</summary>
    /// <exception cref="ProblemException">The seed node refused the request.</exception>
    public Task<HttpResponseMessage> OpenAsync(string path, CancellationToken cancellation) =>
        AskEachAsync(Seeds, seed => FinalModelFetch.AskAsync(_transport, seed.At(path), cancellation), cancellation);

    /// <summary>The report of a long run is larger than other answers may be.</summary>
    public Task<RunReport> RunReportAsync(string run, CancellationToken cancellation) => AskEachAsync(Seeds, async seed =>
    {
        using HttpResponseMessage response =
            await FinalModelFetch.AskAsync(_transport, seed.At(AdminPaths.Report(run)), cancellation);
        using var clock = new TransferClock(_transport.ForLink(ReportTimeout), cancellation);
        byte[] body = await response.Content.ReadAsByteArrayAsync(clock.Token);
        return Parse(body, AdminPaths.Report(run), AdminJson.Default.RunReport);
    }, cancellation);

    /// <summary>Forwards a request to the first reachable seed node and returns its response unchanged, even a refusal.</summary>
    public Task<SeedAnswer> PassOnAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellation = default) =>
        AskEachAsync(Seeds, seed => SendAsync(seed, method, path, Json(body), isRefusalPassedOn: true, cancellation), cancellation);

    /// <param name="entry">The site's entry to publish; null to read the catalogue.</param>
    public Task<T> CatalogueAsync<T>(byte[]? entry, JsonTypeInfo<T> type, CancellationToken cancellation = default) =>
        AskAsync(Seeds, entry is null ? HttpMethod.Get : HttpMethod.Put, AdminPaths.Catalogue, entry, type, cancellation);

    /// <summary>Sends the site's decisions on changes of sites.</summary>
    public Task<T> PutStatementAsync<T>(byte[] body, JsonTypeInfo<T> type, CancellationToken cancellation = default) =>
        AskAsync(Seeds, HttpMethod.Put, AdminPaths.Statement, body, type, cancellation);

    public Task<T> PostAsync<T>(string path, byte[] body, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        AskAsync(Seeds, HttpMethod.Post, path, body, type, cancellation);

    public Task<T> AskAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        AskAsync(Seeds, HttpMethod.Get, path, null, type, cancellation);

    private Task<T> AskAsync<T>(
        IReadOnlyList<Uri> seeds, HttpMethod method, string path, byte[]? body, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        AskEachAsync(seeds, seed => AskOneAsync(seed, method, path, Json(body), type, cancellation), cancellation);

    private static string WithProtocol(string path, int after) =>
        $"{After(path, after)}{(after < 0 ? '?' : '&')}{WirePaths.ProtocolQuery}={ProtocolVersion.Current}";

    private static string After(string path, int version) => version < 0 ? path : $"{path}?after={version}";

    /// <summary>Sends a request to the leader. If a refusal names the leader, that seed node is tried first next time.</summary>
    private Task<T> AskLeaderAsync<T>(string path, byte[]? body, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        AskEachAsync(LeaderFirst, async seed =>
        {
            try
            {
                HttpMethod method = body is null ? HttpMethod.Get : HttpMethod.Put;
                SeedAnswer answer = await SendAsync(seed, method, path, Json(body), isRefusalPassedOn: false, cancellation, RequireProtocol);
                T parsed = Parse(answer.Body, path, type);
                Leader = seed;
                return parsed;
            }
            catch (ProblemException error) when (error.Problem.Leader is { } named)
            {
                Leader = SeedUri.Parse(named);
                throw;
            }
        }, cancellation, retries: true);

    /// <summary>
    /// The node's version check. A seed node of an earlier release answers without one, or lacks the route. Its other refusals
    /// stand, because they can name a leader that is upgraded.
    /// </summary>
    private static void RequireProtocol(HttpResponseMessage response)
    {
        string? stated = response.Headers.TryGetValues(WirePaths.ProtocolHeader, out IEnumerable<string>? values) ? values.First() : null;
        if (response.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound
            && ProtocolVersion.Compare(ProtocolVersion.Current, ProtocolVersion.Parse(stated)) is { } refusal)
        {
            throw new ProblemException(Problem.From(refusal));
        }
    }

    private static Func<HttpContent>? Json(byte[]? body) =>
        body is null ? null : () => new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };

    /// <param name="retries">See <see cref="PeerTransport.ReachAsync"/>.</param>
    private async Task<T> AskEachAsync<T>(
        IReadOnlyList<Uri> seeds, Func<Uri, Task<T>> ask, CancellationToken cancellation, bool retries = false)
    {
        List<(Exception Cause, string Reason)> failures = [];
        for (List<Uri> left = [.. seeds]; left.Count > 0;)
        {
            Reached reached = await _transport.ReachAsync(left, isBulk: true, retries, cancellation);
            Uri seed = reached.Seed;
            left.Remove(seed);
            try
            {
                reached.ThrowIfFailed();
                return await ask(seed);
            }
            catch (ProblemException error) when (Reply.Classify(error) is ReplyKind.Retryable)
            {
                // Another seed node may be able to serve the request.
                failures.Add((error, _transport.Explain(error, seed)));
            }
            catch (Exception error) when (error is not ProblemException && DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested)
            {
                failures.Add((error, _transport.Explain(error, seed)));
            }
        }

        throw failures is [(ProblemException refused, _)] ? refused : new NoSeedException(failures);
    }

    private async Task<T> AskOneAsync<T>(
        Uri seed, HttpMethod method, string path, Func<HttpContent>? body, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        SeedAnswer answer = await SendAsync(seed, method, path, body, isRefusalPassedOn: false, cancellation);
        return Parse(answer.Body, path, type);
    }

    private static T Parse<T>(ReadOnlySpan<byte> body, string path, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(body, type) ?? throw new WireException(Reasons.Malformed, "the response is null.");
        }
        catch (JsonException error)
        {
            throw new WireException(Reasons.Malformed, $"the response to {path} has a format that this release does not "
                + $"support: {error.Message}");
        }
    }

    private async Task<SeedAnswer> SendAsync(
        Uri seed, HttpMethod method, string path, Func<HttpContent>? body, bool isRefusalPassedOn, CancellationToken cancellation,
        Action<HttpResponseMessage>? validate = null)
    {
        using var request =
            new HttpRequestMessage(method, seed.At(path)) { Version = HttpVersion.Version11, Content = body?.Invoke() };
        double mebibytes = (request.Content?.Headers.ContentLength ?? 0) / (double)(1 << 20);
        using var clock = new TransferClock(_transport.ForLink(AnswerTimeout) + (UploadTimeout * mebibytes), cancellation);
        using HttpResponseMessage response = await _transport.Bulk.SendAsync(request, clock.Token);
        validate?.Invoke(response);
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
                throw new WireException(Reasons.TooLarge, $"the response is longer than {AnswerBytesMax} bytes.");
            }
        }

        string? policy = response.Headers.TryGetValues("Content-Security-Policy", out IEnumerable<string>? policies) ? policies.First() : null;
        return new SeedAnswer((int)response.StatusCode, response.Content.Headers.ContentType?.ToString(), policy, answer.WrittenSpan.ToArray());
    }
}

/// <summary>A seed node's unmodified response.</summary>
/// <param name="Policy">The content security policy of an HTML page; null for other content.</param>
internal sealed record SeedAnswer(int Status, string? ContentType, string? Policy, byte[] Body);

/// <summary>Thrown if no seed node gave a usable answer. The message gives the reason for each seed node.</summary>
internal sealed class NoSeedException(IReadOnlyList<(Exception Cause, string Reason)> failures)
    : Exception($"no seed node answered: {string.Join(" ", failures.Select(each => each.Reason).Distinct())}")
{
    /// <summary>The error of each attempt.</summary>
    public IReadOnlyList<Exception> Causes { get; } = [.. failures.Select(each => each.Cause)];

    /// <summary>Whether all attempts are known to have failed before mutual TLS, so that other credentials cannot help.</summary>
    public bool IsUnreachable { get; init; }
}

using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SiteModels;
using FedActors.Learning.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Operations;

/// <summary>Serves a run's model as a complete file: all its tensors, its schema and its settings.</summary>
internal sealed class ModelFileEndpoint(SeedView view)
{
    private readonly StoreQuestions _store = new(view);

    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet($"{AdminPaths.Runs}/{{run}}/model.safetensors", ProblemAnswers.Handler(Get))
            .RequireAuthorization(Access.To(Operation.FetchModel)).WithMetadata(new RouteShape(RouteBody.Bytes, null, "round"));
        app.MapGet($"{AdminPaths.Runs}/{{run}}/final-model", ProblemAnswers.Handler(GetFinal))
            .RequireAuthorization(Access.Nodes).WithMetadata(new RouteShape(RouteBody.Bytes, null, "analysis"));
    }

    private static (Download?, Problem?) Refuse(int status, string reason, string detail) =>
        (null, new Problem(status, reason, detail, Retryable: false));

    private async Task<Problem?> Get(HttpContext context)
    {
        string run = AdminEndpoint.RunOf(context);
        string? stated = context.Request.Query["round"];
        int? round = int.TryParse(stated, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;
        if (stated is not null && round is null)
        {
            return new Problem(400, Reasons.Malformed, "The parameter \"round\" must be a round number.", Retryable: false);
        }

        (Download? file, Problem? problem) =
            await _store.Ask(() => Find(run, round, Peer.Of(context).Identity), context.RequestAborted);
        if (file is null)
        {
            return problem ?? AdminEndpoint.NoSuchRun(run);
        }

        return await Send(context, file);
    }

    private Task<Problem?> GetFinal(HttpContext context)
    {
        (string run, PeerIdentity site) = (AdminEndpoint.RunOf(context), Peer.Of(context).Identity);
        return view.State.Handovers.TrackAsync(site.Name, run, async () =>
        {
            (Download? file, Problem? problem) =
                await FindFinal(run, context.Request.Query["analysis"], site, context.RequestAborted);
            return file is null ? problem! with { IsRoutine = true } : await Send(context, file);
        });
    }

    private async Task<(Download?, Problem?)> FindFinal(
        string run, string? analysis, PeerIdentity site, CancellationToken cancellation)
    {
        var access = new FinalModelAccess(view.Catalog, view.CallerOf(site));
        (RunRecord? record, Problem? refusal) =
            await _store.Ask(() => (view.Catalog.RecordOf(run), access.Validate(run)), cancellation);
        if (refusal is not null)
        {
            return (null, refusal);
        }

        if (view.Above is { } above)
        {
            return await Relay(above.Models, record!, analysis);
        }

        return await _store.Ask(
            () => record!.Kind == RunKind.Training ? Find(run, round: null, site) : FindForSite(run, analysis, site),
            cancellation);
    }

    private static async Task<(Download?, Problem?)> Relay(ModelsAbove parent, RunRecord run, string? analysis)
    {
        try
        {
            FileStream file = await parent.OpenAsync(run, analysis);
            return (new Download(file.Length, file.CopyTo, file), null);
        }
        catch (ProblemException error)
        {
            return (null, error.Problem with { Leader = null });
        }
        catch (Exception error) when (error is NoSeedException || DialFailure.IsExpected(error))
        {
            return (null, StoreQuestions.Unavailable("The region cannot fetch the model from its parent now."));
        }
    }

    private (Download?, Problem?) FindForSite(string run, string? analysis, PeerIdentity site)
    {
        bool seesResults = site.May(Operation.FetchResult, view.SubjectOf(run, site));
        if (view.Studies.Find(run) is not (var result, { Plan: { } plan })
            || DeliveredModel.Write(run, plan, result, analysis, site.Name, seesResults) is not { } file)
        {
            return (null, FinalModelAccess.RefuseWithoutModel(run));
        }

        return (new Download(file.Length, stream => stream.Write(file)), null);
    }

    private static async Task<Problem?> Send(HttpContext context, Download file)
    {
        using IDisposable? source = file.Source;
        context.Response.ContentType = RouteBody.Bytes.MediaType;
        context.Response.ContentLength = file.Length;
        context.Response.Headers.CacheControl = "no-store";

        // The tensors go from the store to the caller piece by piece, so a slow caller must not hold a thread of the pool.
        context.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = true;
        await Task.Factory.StartNew(
            () => file.Write(context.Response.Body), context.RequestAborted, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        return null;
    }

    private (Download?, Problem?) Find(string run, int? round, PeerIdentity caller)
    {
        ModelPlace? place = view.For(caller).Model(run, round, site: null, out Problem? problem);
        if (problem?.Reason == Reasons.NoResult && round is null)
        {
            return FindFitted(run, caller);
        }

        return problem is null && place is not null ? FindTrained(place, caller) : (null, problem);
    }

    private (Download?, Problem?) FindTrained(ModelPlace place, PeerIdentity caller)
    {
        Sha256Digest digest = Sha256Digest.Parse(place.Digest);
        if (caller.Role == PeerRole.Node ? view.Blobs.IsWithheldFrom(digest, caller) : view.Blobs.HoldsRawTotals(digest))
        {
            return Refuse(403, Reasons.WrongRole, $"{caller.Name} may not download the model of run {place.RunId}.");
        }

        IBlobStore blobs = view.Catalog.Store.Blobs;
        string? trained = blobs.Find(digest), whole = place.Whole is null ? null : blobs.Find(Sha256Digest.Parse(place.Whole));
        if (trained is null || (place.Whole is not null && whole is null))
        {
            return Refuse(404, Reasons.UnknownBlob, $"The model of round {place.Round} is no longer in the store.");
        }

        var card = new ModelCard
        {
            RunId = place.RunId, Round = place.Round, Partial = place.Partial,
            NeedsSiteStatistics = place.NeedsSiteStatistics == true,
        };
        using JsonDocument? columns = view.Schema(place.RunId);
        card = columns is null ? card : ClusterModel.CompleteCard(card, columns.RootElement);
        ModelRest? rest = whole is null ? null : ModelRest.Of(new WeightsFile(whole));

        // The store deletes the models of old rounds, but an open file stays readable.
        FileStream source = DurableFile.OpenRead(trained);
        TensorFile tensors = TensorFile.Of(SafetensorsReader.ReadHeader(source, trained), (position, bytes) =>
        {
            source.Position = position;
            source.ReadExactly(bytes);
        });
        TensorFile file = rest?.Join(tensors, card.ToNotes()) ?? tensors with { Notes = card.ToNotes() };
        return (new Download(file.Length, stream => file.Write(stream.Write), source), null);
    }

    /// <summary>Trees and regressions are results, which fewer sites may fetch than a run's models.</summary>
    private (Download?, Problem?) FindFitted(string run, PeerIdentity caller)
    {
        if (!caller.May(Operation.Audit) && !caller.May(Operation.FetchResult, view.SubjectOf(run, caller)))
        {
            return Refuse(403, Reasons.WrongRole, $"{caller.Name} may not fetch the results of run {run}.");
        }

        using JsonDocument? stored = view.For(caller).Result(run, out Problem? problem);
        if (stored?.Deserialize(StoredStudyJson.Default.StoredStudy) is not (var result, var facts))
        {
            return (null, problem);
        }

        byte[][] models = StudyModels.Find(result) is { } trees ? [trees.ToBytes()]
            : [.. FittedModelFile.Models(facts.Plan ?? new StudyPlan([]), result, facts.Run).Select(FittedModelFile.Write)];
        return models is [var only] ? (new Download(only.Length, stream => stream.Write(only)), null)
            : Refuse(409, Reasons.NoResult, $"Run {run} has fitted {models.Length} models. See `fedactors results --to DIR`.");
    }

    private sealed record Download(long Length, Action<Stream> Write, IDisposable? Source = null);
}

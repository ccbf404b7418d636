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

    private async Task<Problem?> Get(HttpContext context)
    {
        string run = AdminEndpoint.RunOf(context);
        string? stated = context.Request.Query["round"];
        int? round = int.TryParse(stated, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;
        if (stated is not null && round is null)
        {
            return new Problem(400, Reasons.Malformed, "The parameter \"round\" must be a round number.", Retryable: false);
        }

        (OutgoingModel? file, Problem? problem) =
            await _store.Ask(() => Find(new ModelOrder(run, round), Peer.Of(context).Identity), context.RequestAborted);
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
            (OutgoingModel? file, Problem? problem) =
                await FindFinal(run, context.Request.Query["analysis"], site, context.RequestAborted);
            return file is null ? problem! with { IsRoutine = true } : await Send(context, file);
        });
    }

    private async Task<(OutgoingModel?, Problem?)> FindFinal(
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

        return await _store.Ask(() => Find(new ModelOrder(run) { IsFinal = true, Analysis = analysis }, site), cancellation);
    }

    private static async Task<(OutgoingModel?, Problem?)> Relay(ModelsAbove parent, RunRecord run, string? analysis)
    {
        try
        {
            FileStream file = await parent.OpenAsync(run, analysis);
            return (new OutgoingModel(file.Length, file.CopyTo, file), null);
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

    private static async Task<Problem?> Send(HttpContext context, OutgoingModel file)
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

    private (OutgoingModel?, Problem?) Find(ModelOrder request, PeerIdentity caller) =>
        view.Catalog.FindOperations(request.Run).FindModelFile(view.For(caller), request);
}

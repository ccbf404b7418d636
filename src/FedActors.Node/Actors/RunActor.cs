using Akka.Actor;

namespace FedActors.Node.Actors;

/// <summary>
/// The site's part in the runs at one address, under <see cref="SiteActor"/>. <see cref="PartMachine"/> decides. Long polls,
/// reviews and steps are work whose result returns as a message. A step with rounds runs a <see cref="ClientSession"/>.
/// </summary>
internal sealed class RunActor(FollowedRun run) : ExecutorActor<PartInput>(run.Inbox)
{
    private const int NextTimeout = 0;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // The leader has answered. The machine no longer waits for the answer to a request that it has replaced.
            case Reply { Request.IsCancellationRequested: true }: break;
            case Reply reply: Take(reply.Input); break;

            // A review or a step has ended, a session gives up, or a time-out is due.
            default: base.OnReceive(message); break;
        }
    }

    protected override void Take(PartInput input)
    {
        if (run.IsClosing)
        {
            return;
        }

        List<PartEffect> effects = [];
        run.Machine.Take(input, effects);
        foreach (PartEffect effect in effects)
        {
            switch (effect)
            {
                case PartEffect.Request request: Send(request); break;
                case PartEffect.CancelRequest: run.CancelRequest(); break;
                case PartEffect.Work work: run.StartWork(() => PerformAsync(work)).PipeTo(Inbox, success: Wrap); break;
                case PartEffect.CheckAcceptance: run.CheckAcceptance(); break;
                case PartEffect.Supersede: run.Supersede(); break;
                case PartEffect.StartTimer timer: Host.StartTimer(NextTimeout, timer.Due, new PartInput.TimerFired()); break;
                case PartEffect.Close close: run.Close(close.End); break;
            }
        }
    }

    private void Send(PartEffect.Request request) =>
        run.StartRequest(async token => new Reply(await AskAsync(request, token), token)).PipeTo(Inbox);

    /// <summary>Runs outside the actor, and never faults.</summary>
    private async Task<PartInput> AskAsync(PartEffect.Request request, CancellationToken cancellation)
    {
        try
        {
            if (request is PartEffect.AwaitChange)
            {
                await run.Guard.AwaitChangeAsync(cancellation);
                return new PartInput.DecisionChanged();
            }

            return new PartInput.Announced(await (request switch
            {
                PartEffect.Ask ask => run.Guard.AskAsync(ask.Known, cancellation),
                PartEffect.TellConsidering => run.Guard.TellConsideringAsync(cancellation),
                _ => run.Guard.TellDecisionAsync(cancellation),
            }));
        }
        catch (Exception error)
        {
            return new PartInput.RequestFailed(Classify(error));
        }
    }

    /// <summary>Runs outside the actor, and never faults.</summary>
    private async Task<PartInput> PerformAsync(PartEffect.Work work)
    {
        try
        {
            switch (work)
            {
                case PartEffect.Open: return run.Open();
                case PartEffect.Review review: return await run.ReviewAsync(review.Step);
                case PartEffect.Perform perform: return new PartInput.StepEnded(await PerformStepAsync(perform.Step));
                case PartEffect.Serve: await run.Services.Serve(); break;
                case PartEffect.Decline decline: await run.Guard.DeclineAsync(decline.Step, decline.Error); break;
                case PartEffect.ForgetRun forget: run.Guard.ForgetRun(forget.End); break;
            }

            return new PartInput.WorkDone();
        }
        catch (Exception error)
        {
            return new PartInput.WorkFailed(Classify(error));
        }
    }

    private async Task<StepOutcome> PerformStepAsync(Announcement announced)
    {
        if (run.Services.Steps.FirstOrDefault(step => step.Handles(announced)) is { } known)
        {
            return await known.RunAsync(announced);
        }

        run.LogUnknownStep(announced);
        return new StepOutcome.AwaitNext();
    }

    private PartFailure Classify(Exception error) => error switch
    {
        // The leader refuses a malformed or oversized message because of the site's data, and not because of the node.
        ProblemException { Problem.Status: not (400 or 413) } => new(PartFailureKind.Refused, error),
        _ => new(PartFailureKind.Local, error),
    };

    private sealed record Reply(PartInput Input, CancellationToken Request) : LocalMessage;
}

using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>
/// Returns to the best model, so that a newcomer can score it or a worse fit of its last layer is undone. The task is an ordinary
/// one, so every trainer can take it. Decision record 70 gives the reasons.
/// </summary>
/// <param name="permitsOwnSums">Whether a connected site lets the seed node learn its part of a masked sum.</param>
internal sealed class FinalistRecall(RunOptions options, Func<int, bool> permitsOwnSums)
{
    private const float MaskedStepShare = 1f / 16;

    // An overshoot is seen one step late, and its two long steps take about as many rounds to undo.
    private const int OvershootRounds = 4;

    /// <summary>Marks the best model as this round's next one, if there is a reason to return to it.</summary>
    public TrainingControl Plan(TrainingControl control, RoundPlan plan)
    {
        int round = plan.Round.Value;
        if (control.Evidence is not { Winner: { } best } evidence || !MayReturn(control, best, round))
        {
            return control;
        }

        int[] asked = [.. plan.Slots.Select(slot => slot.Client.Value)];

        // Two sums for one model reveal the sites that are in only one of them, and any site may miss the second.
        bool isPermitted = options.Encryption is null || asked.Union(best.Cohort).All(permitsOwnSums);
        bool undoesFit = HasBeatenFit(control, best, round);
        if (!isPermitted || !(undoesFit || NeedsScores(control, best, asked, round)))
        {
            return control;
        }

        Finalist[] marked = [.. evidence.Finalists.Select(each => each == best ? each with { RecalledIn = round } : each)];
        var back = new ModelReturn(round, best.Round, best.Model, undoesFit ? ReturnCause.WorseFit : ReturnCause.Newcomer);
        return control with { Evidence = evidence with { Finalists = marked }, Return = back };
    }

    /// <summary>
    /// Replaces the round's next model with the finalist. A site unmasks only two sums for one model, and a new leader may need
    /// both. A masked run therefore keeps a trace of the round's step.
    /// </summary>
    public static void Restore(ModelVector finalist, ModelVector model, Span<float> next, bool isMasked)
    {
        foreach (TensorShape tensor in model.Shape.Tensors)
        {
            Range range = tensor.Offset..(tensor.Offset + tensor.Length);
            if (isMasked && !tensor.IsBuffer)
            {
                TensorPrimitives.Subtract(next[range], model.Values[range], next[range]);
                TensorPrimitives.MultiplyAdd(next[range], MaskedStepShare, finalist.Values[range], next[range]);
            }
            else
            {
                finalist.Values[range].CopyTo(next[range]);
            }
        }
    }

    /// <summary>The momentum of the discarded rounds would make the next step of a user's network overshoot.</summary>
    /// <param name="own">The server's vectors.</param>
    public static void ForgetCourse(RunOptions options, Span<float> own)
    {
        if (OwnTasks.AreAdapted(options))
        {
            own.Clear();
        }
    }

    /// <summary>Whether the last fit has replaced the best model's layer by a worse one.</summary>
    private static bool HasBeatenFit(TrainingControl control, Finalist best, int round) =>
        control.LastLayer is { Failures: > 0, Last: { Trained: null } fit } && round == fit.Round + 2
        && best.Round >= fit.Series.Began - 1 && best.Round < fit.Round;

    /// <summary>Whether the model is from before a site came, and the others have not found a later one better.</summary>
    private bool NeedsScores(TrainingControl control, Finalist best, int[] asked, int round)
    {
        IReadOnlyList<ValidationScore> latest = control.Evidence!.Latest;
        bool isUnseen = latest.SelectMany(score => score.Sites).Intersect(asked).Except(best.Cohort).Any();

        // A site that returns is no newcomer, so the others must have measured the model's lead.
        bool hasReason = best.Round < control.ArrivedAt - 1 || MeasureLead(best, latest) > 0;
        bool isDue = control.HasRecentJoin(round) && best.Round < control.JoinedAt && hasReason;

        // A new fit takes the newcomer in, unless the sites distil an absent class instead.
        bool distils = options.Automatic!.Distils && control.Protection?.Classes is not null;
        bool canFitAgain = control.LastLayer is { Last: not null, LacksConsent: false } && !distils;
        return isUnseen && isDue && !canFitAgain && !MayLeadByOvershoot(control, best, round)
            && !IsOvertaken(control, best, latest);
    }

    /// <summary>
    /// Whether the model leads only because some of its sites have missed a few rounds, while the others prefer the latest one.
    /// Returning to it would discard their progress.
    /// </summary>
    private static bool IsOvertaken(TrainingControl control, Finalist best, IReadOnlyList<ValidationScore> latest) =>
        !best.PrecedesOverfitting && !control.KeepsModelOfAbsentSite && MeasureLead(best, latest) < 0;

    /// <summary>Returns how far a finalist's loss is below the latest one; null if no sites have scored both.</summary>
    private static double? MeasureLead(Finalist best, IReadOnlyList<ValidationScore> latest)
    {
        ValidationScore[] shared = [.. latest.Where(score => best.FindScore(score.Sites) is { IsStandIn: false })];
        return shared is [] ? null : ValidationScore.Pool(shared) - Election.PoolOn(best, shared);
    }

    /// <summary>A stated strategy or goal, a line search and the mean of shifts all rely on the present model.</summary>
    private bool MayReturn(TrainingControl control, Finalist best, int round)
    {
        bool ownsCourse = options is { Automatic.ChoosesOptimizer: true, Goal: null, Rule: null }
            && control is { TakesConvexSteps: false, AnnealsAfter: null, Handovers: null };
        bool canMakeUpRounds = options.RoundsMax - round > round - best.Round;
        bool canTrainOn = !best.IsFitted || control.TrainsOnFits;
        return ownsCourse && canMakeUpRounds && canTrainOn && best.RecalledIn != round - 1;
    }

    /// <summary>A user's network soon overtakes a model from just before the join, unless it really overfits.</summary>
    private bool MayLeadByOvershoot(TrainingControl control, Finalist best, int round) =>
        OwnTasks.AreAdapted(options) && control.JoinedAt - best.Round <= OvershootRounds
        && round - control.JoinedAt <= OvershootRounds;
}

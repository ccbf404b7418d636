namespace FedActors.Analyses.PrivateMethods;

/// <summary>How far a private fit has come.</summary>
/// <param name="Steps">The number of steps that a site's budget pays for; 0 until the first query has its sum.</param>
/// <param name="Reviewed">The number of the review's queries that are over.</param>
internal readonly record struct FitPlace(int Step, int Steps, int Reviewed)
{
    public bool HasBegun => Steps > 0;

    public bool IsFitted => HasBegun && Step >= Steps;
}

/// <summary>
/// A private fit whose sites may change. It asks one query with a census, then steps of equal cost, and then a review.
/// </summary>
internal interface IElasticFit
{
    /// <summary>The cells of the first answer that hold the census of a <see cref="Turnout"/>.</summary>
    (int Start, int Length) Census { get; }

    FitPlace Locate(JsonElement state);

    /// <summary>Returns the state after a sum. Its next query expects the same people.</summary>
    /// <param name="sums">Null if no site has answered the state's query.</param>
    JsonElement Advance(JsonElement state, NoisySums? sums, CensusSums census);

    /// <summary>Returns the state that has these people, and the same query still to ask.</summary>
    JsonElement CallRoll(JsonElement state, CensusSums census);
}

/// <summary>The counts that come with each sum. See <see cref="Turnout"/>.</summary>
/// <param name="Arrived">The census of the newcomers, who have no other part in this sum.</param>
internal sealed record CensusSums(double[] Present, double[] Weights, double Noise, double[] Arrived, int Newcomers);

/// <summary>The parts of a state that all private fits have.</summary>
internal abstract record NoisyFitState
{
    /// <summary>Null in <see cref="PrivateRecipe.First"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ReviewState? Review { get; init; }

    /// <summary>Null if the sites are fixed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Turnout? Turnout { get; init; }

    /// <summary>The review as it begins, if a newcomer can make it begin again; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ReviewState? PlannedReview { get; init; }

    /// <summary>The number of steps that were added for newcomers, less those for which no site was left.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int AddedSteps { get; init; }
}

/// <summary>What private models have in common when their sites change. It uses only sums that have been paid for.</summary>
internal abstract class NoisyFit<TState, TQuery> : NoisyComputation<TState, TQuery>, IElasticFit
    where TState : NoisyFitState
    where TQuery : class
{
    public abstract (int Start, int Length) Census { get; }

    public FitPlace Locate(JsonElement state) => Locate(Read(state));

    public JsonElement Advance(JsonElement state, NoisySums? sums, CensusSums census)
    {
        TState now = Read(state);
        if (now.Turnout is null)
        {
            now = Update(now, sums!);
            var first = new Turnout(census.Present, census.Present, census.Weights, census.Noise);
            return Write(now with { Turnout = first, PlannedReview = now.Review });
        }

        now = Count(now, census);
        if (sums is not null)
        {
            now = Update(now, sums);
        }
        else if (census.Newcomers == 0)
        {
            now = Skip(now);
        }

        return Write(Follow(now, census));
    }

    public JsonElement CallRoll(JsonElement state, CensusSums census)
    {
        TState now = Count(Read(state), census);
        return Write(Follow(now with { Review = NoisyReview.Address(now.Review!, now.Turnout!) }, census));
    }

    /// <summary>Returns the number of finished steps, and that of all steps.</summary>
    protected abstract (int Step, int Steps) CountSteps(TState state);

    /// <summary>Returns the state that counts this many steps as finished, and keeps what it has learnt.</summary>
    /// <param name="shifts">What to add to the model's last intercepts.</param>
    protected abstract TState MoveTo(TState state, int step, double[] shifts);

    /// <summary>Returns the state whose next step is for these people.</summary>
    protected abstract TState Expect(TState state, Turnout turnout);

    protected static float[] Shift(float[] values, double[] shifts) =>
        [.. values[..^shifts.Length], .. values[^shifts.Length..].Zip(shifts, (value, shift) => value + (float)shift)];

    private static TState Count(TState state, CensusSums census)
    {
        Turnout turnout = state.Turnout! with { Present = census.Present, Weights = census.Weights };
        return state with { Turnout = turnout, Review = NoisyReview.Follow(state.Review!, state.Turnout, turnout) };
    }

    private FitPlace Locate(TState state)
    {
        if (state.PlannedReview is not { } planned)
        {
            return default;
        }

        (int step, int steps) = CountSteps(state);
        return new(step, steps, planned.Query.Steps.Length - state.Review!.Query.Steps.Length);
    }

    /// <summary>Omits what no present site can pay for.</summary>
    private TState Skip(TState state) => Locate(state) is { IsFitted: false } place
        ? Reschedule(state, place.Steps, shifts: [])
        : state with { Review = NoisyReview.Skip(state.Review!) };

    private TState Follow(TState state, CensusSums census)
    {
        state = census.Newcomers > 0 ? Admit(state, census) : state;
        return Expect(state, state.Turnout!);
    }

    /// <summary>
    /// Newcomers get at least twice their share of the steps: half to move the model, and half to average the noise.
    /// </summary>
    private TState Admit(TState state, CensusSums census)
    {
        (Turnout before, (int step, int steps)) = (state.Turnout!, CountSteps(state));
        Turnout after = before.Add(census.Arrived, census.Newcomers);
        int owed = (int)Math.Ceiling(2 * steps * before.MeasureNovelty(census.Arrived, census.Newcomers));
        double[] shifts = [.. after.FitKnownConstant().Zip(before.FitKnownConstant(), (now, then) => now - then)];
        return Reschedule(state with { Turnout = after, Review = state.PlannedReview }, Math.Clamp(steps - owed, 0, step), shifts);
    }

    private TState Reschedule(TState state, int step, double[] shifts) =>
        MoveTo(state with { AddedSteps = state.AddedSteps + CountSteps(state).Step - step }, step, shifts);

    private TState Read(JsonElement state) => state.Deserialize<TState>(Json.Options)!;

    private JsonElement Write(TState state) => JsonSerializer.SerializeToElement(state, Json.Options);
}

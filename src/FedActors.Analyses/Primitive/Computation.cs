using System.Text.Json.Serialization.Metadata;

namespace FedActors.Analyses.Primitive;

/// <summary>
/// An <see cref="IComputation{TState, TQuery}"/> with its state and queries as JSON, so that hosts and other computations can
/// run it without depending on its type arguments.
/// </summary>
public abstract class Computation
{
    private static readonly JsonSerializerOptions ByReflection = new()
    {
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    private protected Computation()
    {
    }

    /// <summary>Wraps a strongly typed computation so that its state and queries are passed as JSON.</summary>
    /// <param name="json">
    /// Source-generated JSON metadata for the state and query types, which reduces start-up time; null to use reflection.
    /// </param>
    public static Computation Of<TState, TQuery>(IComputation<TState, TQuery> computation, JsonSerializerContext? json = null)
        where TQuery : class => new Typed<TState, TQuery>(computation, json?.Options ?? ByReflection);

    internal abstract JsonElement Start();

    internal abstract JsonElement? Ask(JsonElement state);

    internal abstract SumLayout Layout(JsonElement query);

    internal abstract void Answer(JsonElement query, ISiteData data, SumWriter sum);

    internal abstract JsonElement Update(JsonElement state, SumReader total);

    internal abstract AnalysisResult Finish(JsonElement state);

    internal abstract AnalysisResult? FinishEarly(JsonElement state);

    /// <inheritdoc cref="IFollowsAttendance{TState}.Regroup"/>
    internal abstract JsonElement? Regroup(JsonElement state, CohortChange change);

    internal abstract bool IsScoring(JsonElement state);

    internal abstract string? Progress(JsonElement state);

    private sealed class Typed<TState, TQuery>(IComputation<TState, TQuery> inner, JsonSerializerOptions json) : Computation
        where TQuery : class
    {
        private Decoded<TState>? _state;
        private Decoded<TQuery>? _query;

        internal override JsonElement Start() => Write(inner.Start(), ref _state);

        internal override JsonElement? Ask(JsonElement state) =>
            inner.Ask(View(state, ref _state)) is { } query ? Write(query, ref _query) : null;

        internal override SumLayout Layout(JsonElement query) => inner.Layout(View(query, ref _query));

        internal override void Answer(JsonElement query, ISiteData data, SumWriter sum) =>
            inner.Answer(View(query, ref _query), data, sum);

        internal override JsonElement Update(JsonElement state, SumReader total) =>
            Write(inner.Update(View(state, ref _state), total), ref _state);

        internal override AnalysisResult Finish(JsonElement state) => inner.Finish(Read<TState>(state));

        internal override AnalysisResult? FinishEarly(JsonElement state) =>
            (inner as IFinishesEarly<TState>)?.FinishEarly(Read<TState>(state));

        internal override JsonElement? Regroup(JsonElement state, CohortChange change) =>
            inner is IFollowsAttendance<TState> fit && fit.Regroup(Read<TState>(state), change) is { } next
                ? Write(next, ref _state) : null;

        internal override bool IsScoring(JsonElement state) =>
            inner is IFollowsAttendance<TState> fit && fit.IsScoring(View(state, ref _state));

        internal override string? Progress(JsonElement state) =>
            (inner as IReportsProgress<TState>)?.Progress(View(state, ref _state));

        private JsonElement Write<T>(T value, ref Decoded<T>? last) =>
            Keep(JsonSerializer.SerializeToElement(value, json), value, ref last).Json;

        private T Read<T>(JsonElement value) => value.Deserialize<T>(json)!;

        /// <summary>Parses a value, unless it is the one that was last parsed or written.</summary>
        private T View<T>(JsonElement value, ref Decoded<T>? last) =>
            last is { } known && JsonMarshal.GetRawUtf8Value(known.Json) == JsonMarshal.GetRawUtf8Value(value)
                ? known.Value
                : Keep(value, Read<T>(value), ref last).Value;

        private Decoded<T> Keep<T>(JsonElement text, T value, ref Decoded<T>? last) =>
            inner is IImmutableMessages ? last = new(text, value) : new(text, value);

        private sealed record Decoded<T>(JsonElement Json, T Value);
    }
}

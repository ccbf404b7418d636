namespace FedActors.Analyses.Primitive;

/// <summary>The named fields of an answer. The answer is sent as a single vector of int64 values.</summary>
public sealed class SumLayout
{
    private readonly List<AnswerField> _fields = [];
    private readonly Dictionary<string, AnswerField> _byName = new(StringComparer.Ordinal);

    /// <summary>The number of int64 values in an answer.</summary>
    public int Length { get; private set; }

    internal IReadOnlyList<AnswerField> Fields => _fields;

    internal Sensitivity? Sensitivity { get; private set; }

    /// <summary>Whether the answer is for a level of boosted trees.</summary>
    internal bool HasHistograms { get; set; }

    /// <summary>Whether a site does only the share of the work that <see cref="SumWriter.Stride"/> gives.</summary>
    internal bool IsSampled { get; set; }

    /// <summary>
    /// Adds a field of row counts. Without secure aggregation, a site refuses to send a count below its disclosure threshold.
    /// </summary>
    public SumLayout Count(string name, int length = 1) => Count(SumTopic.OfOtherMethod, name, length);

    /// <summary>
    /// Adds a field of integers that are exempt from the disclosure threshold, such as fixed-point values. Sums wrap at 2^64.
    /// </summary>
    public SumLayout Fixed(string name, int length = 1) => Fixed(SumTopic.OfOtherMethod, name, length);

    /// <summary>
    /// Adds a field of float64 values, which are summed without rounding. Each value occupies 15 integers and must be below
    /// 2^256.
    /// </summary>
    public SumLayout Exact(string name, int length = 1) => Exact(SumTopic.OfOtherMethod, name, length);

    /// <summary>Adds the fields of another computation. Access them through <c>Part(name)</c> of a writer or reader.</summary>
    public SumLayout Part(string name, SumLayout part)
    {
        ArgumentNullException.ThrowIfNull(part);
        HasHistograms |= part.HasHistograms;
        IsSampled |= part.IsSampled;
        foreach (AnswerField field in part._fields)
        {
            Add(field.Topic, $"{name}/{field.Name}", field.Kind, field.Length);
        }

        return this;
    }

    /// <summary>
    /// Declares the query's sensitivity, which allows the computation in runs with <c>person-privacy</c>. A site then calls
    /// <c>Answer</c> for each row alone, clips each person's answer, and adds noise to the sum. <c>Answer</c> must keep nothing
    /// between calls.
    /// </summary>
    /// <param name="norm">The largest Euclidean norm of one row's answer, over all fields.</param>
    /// <param name="share">
    /// The query's part of the analysis's privacy budget. All queries' shares must add up to at most 1.
    /// </param>
    public SumLayout WithSensitivity(double norm, double share = 1)
    {
        Sensitivity = norm is >= 1e-30 and <= 1e30 && share is >= 1e-6 and <= 1 ? new(norm, share) : throw new AnalysisException(
            $"expected a sensitivity from 1e-30 to 1e30 and a share from 1e-6 to 1, found {norm} and {share}.");
        return this;
    }

    // The built-in methods use only these overloads, so that requests, logs and the manual describe each of their sums.
    internal SumLayout Count(SumTopic topic, string name, int length = 1) => Add(topic, name, FieldKind.Count, length);

    internal SumLayout Fixed(SumTopic topic, string name, int length = 1) => Add(topic, name, FieldKind.Fixed, length);

    internal SumLayout Exact(SumTopic topic, string name, int length = 1) => Add(topic, name, FieldKind.Exact, length);

    /// <summary>Returns what an answer discloses. A field without values discloses nothing.</summary>
    internal IEnumerable<SumTopic> ListTopics() =>
        _fields.Where(field => field.Length > 0).Select(field => field.Topic).Distinct();

    /// <summary>Restricts a query that has declared its sensitivity.</summary>
    internal SumLayout From(AskedPeople people)
    {
        Sensitivity = Sensitivity!.Value with { People = people };
        return this;
    }

    /// <summary>Sets <see cref="IsSampled"/>.</summary>
    internal SumLayout AllowSampling()
    {
        IsSampled = true;
        return this;
    }

    internal AnswerField Find(string name, bool isExact) =>
        !_byName.TryGetValue(name, out AnswerField? field) ? throw new ArgumentException($"The layout has no field \"{name}\".")
        : (field.Kind == FieldKind.Exact) == isExact ? field
        : throw new ArgumentException($"The field \"{name}\" is {field.Kind}; use {(isExact ? "Integers" : "Values")} for it.");

    private SumLayout Add(SumTopic topic, string name, FieldKind kind, int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        long end = Length + ((long)length * (kind == FieldKind.Exact ? WideSum.Length : 1));
        if (end > Query.AnswerLengthMax)
        {
            throw new AnalysisException(
                $"an answer would have {end} integers or more; the limit is {Query.AnswerLengthMax}. Use fewer terms or groups.");
        }

        var field = new AnswerField(name, kind, Length, length, topic);
        if (!_byName.TryAdd(name, field))
        {
            throw new ArgumentException($"The layout already has the field \"{name}\".", nameof(name));
        }

        _fields.Add(field);
        Length = (int)end;
        return this;
    }
}

internal enum FieldKind { Count, Fixed, Exact }

/// <param name="Offset">The index of the field's first integer in the answer.</param>
/// <param name="Length">The number of values in the field.</param>
internal sealed record AnswerField(string Name, FieldKind Kind, int Offset, int Length, SumTopic Topic);

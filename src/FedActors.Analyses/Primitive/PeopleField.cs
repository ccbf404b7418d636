namespace FedActors.Analyses.Primitive;

/// <summary>
/// The numbers of people behind an answer's row counts, to which the seed node applies the threshold. A person belongs to one
/// site, so they add up. The field exists only if <see cref="Study.CountsPeople"/>.
/// </summary>
internal static class PeopleField
{
    private const string Name = "people behind the rows";

    public static SumLayout WithPeople(this SumLayout layout, SumTopic topic, Study study, int length) =>
        study.CountsPeople ? layout.Fixed(topic, Name, length) : layout;

    public static void WritePeople(this SumWriter sum, Study study, Func<long[]> count)
    {
        if (study.CountsPeople)
        {
            count().CopyTo(sum.Integers(Name));
        }
    }

    /// <summary>Returns null if each row is a person.</summary>
    public static long[]? ReadPeople(this SumReader total, Study study) => study.CountsPeople ? total.Integers(Name) : null;
}

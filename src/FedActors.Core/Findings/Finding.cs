using System.Text.Encodings.Web;
using System.Text.Json;

namespace FedActors.Core.Findings;

/// <summary>
/// A <see cref="Question"/> or a <see cref="Note"/> about a run, with its facts. One rule raises each kind and one sentence
/// renders it, for <c>run</c>, <c>simulate</c> and clusters alike. What the run can correct itself is no finding.
/// </summary>
/// <remarks>
/// Each <c>Finding.*.cs</c> file holds one subject. To add a warning about a trained model, choose a file that has a list of
/// rules. Declare the record, its rule and its name in JSON there, and add the rule to the list. The terminal, the JSON, the
/// report, the dashboard and the library then show it, for every kind of model.
/// </remarks>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "is")]
internal abstract partial record Finding
{
    /// <summary>Applies every rule to a run's model, whichever way it was fitted.</summary>
    public static Finding[] FindAll(ModelEvidence evidence) => DropAnswered(
    [
        .. CheckEnding(evidence),
        .. CheckCoverage(evidence),
        .. evidence.OnData,
        .. CheckSites(evidence),
        .. LabelLeak.Find(evidence),
        .. CheckSiteModels(evidence),
        .. CheckScores(evidence),
        .. CheckTraining(evidence),
    ], evidence.Confirmations);

    /// <summary>Returns the findings without the questions that their sites have answered.</summary>
    public static Finding[] DropAnswered(IEnumerable<Finding> findings, IReadOnlyList<Confirmation>? given) =>
        [.. findings.Where(finding => !finding.IsAnswered(given ?? []))];

    /// <summary>Returns the text of the questions among the findings, or null if there are none.</summary>
    public static string? Ask(IEnumerable<Finding> findings)
    {
        const int ShownMax = 5;
        Question[] open = [.. findings.OfType<Question>()];
        string more = open.Length > ShownMax ? $" There are {open.Length - ShownMax} more such questions." : "";
        return open is [] ? null : string.Join(" Also, ", open.Take(ShownMax).Select(each => each.Describe())) + more;
    }

    /// <summary>Returns the warning, which starts in lower case and ends with a full stop.</summary>
    public abstract string Describe();

    private protected abstract bool IsAnswered(IReadOnlyList<Confirmation> given);

    private static string QuoteForRunFile(string name)
    {
        bool isPlain = char.IsAsciiLetter(name.FirstOrDefault())
            && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
        return isPlain ? name : $"\"{JsonEncodedText.Encode(name, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

    /// <summary>The result is what the sites' rows give, and the finding helps to read it.</summary>
    public abstract record Note : Finding
    {
        private protected sealed override bool IsAnswered(IReadOnlyList<Confirmation> given) => false;
    }

    /// <summary>The result may be wrong, and only the owner of the rows can know. The run stops until they answer.</summary>
    public abstract record Question : Finding
    {
        /// <summary>Returns what was found, and how to correct it if it is a fault.</summary>
        public abstract string Explain();

        /// <summary>Returns the site's setting which says that nothing is wrong, as <c>--set</c> takes it.</summary>
        public abstract string WriteAnswer();

        public sealed override string Describe() => $"{Explain()} If the data are right, add {WriteAnswer()} to the "
            + "site's settings. Then start a new run.";
    }
}

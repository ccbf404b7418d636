using System.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>Expands the right-hand side of a formula into terms, in the same order as R's <c>terms()</c>.</summary>
internal sealed class TermList
{
    public const int TermsMax = 300;
    private const int DegreeMax = 5;

    private readonly List<Expression> _variables = [], _offsets = [], _strata = [];
    private readonly List<string> _names = [];
    private readonly IReadOnlyList<string> _otherColumns;
    private readonly bool _isSurvival;

    /// <param name="otherColumns">The columns that "." in the formula expands to.</param>
    public TermList(Expression right, IReadOnlyList<string> otherColumns, bool isSurvival)
    {
        (_otherColumns, _isSurvival) = (otherColumns, isSurvival);
        Terms = [.. Expand(right, Place.Added).Select(VariablesOf).OrderBy(term => term.Length)];
        if (Terms.Any(term => term.Length > DegreeMax))
        {
            throw right.Error($"an interaction has more than {DegreeMax} variables. Use fewer variables.");
        }
    }

    private enum Place { Added, Removed, Interaction }

    /// <summary>The variables of each term.</summary>
    public IReadOnlyList<Expression[]> Terms { get; }

    public bool HasIntercept { get; private set; } = true;

    public IReadOnlyList<Expression> Offsets => _offsets;

    /// <summary>Every variable that the formula names, even in a term that it removes.</summary>
    public IReadOnlyList<Expression> Variables => _variables;

    public IReadOnlyList<Expression> Strata => _strata;

    /// <summary>The column of a cluster() term, or null.</summary>
    public string? Cluster { get; private set; }

    private Expression[] VariablesOf(BigInteger term) => [.. _variables.Where((_, bit) => !(term >> bit).IsEven)];

    // Each term is a set of variables, represented as a bit mask.
    private List<BigInteger> Expand(Expression node, Place place)
    {
        List<BigInteger> terms = [.. (node.Kind switch
        {
            NodeKind.Parentheses => Expand(node.Parts[0], place),
            NodeKind.Operator => Combine(node, place),
            NodeKind.Dot => _otherColumns.Select(name => BitOf(new Expression(NodeKind.Column, name, node.Position))),
            NodeKind.Number => SetIntercept(node, place),
            _ => node.IsCall("offset", "strata", "cluster") ? AddSpecial(node, place) : [BitOf(node)],
        }).Distinct().Take(TermsMax + 1)];
        return terms.Count <= TermsMax ? terms : throw node.Error($"the formula has more than {TermsMax} terms. Use fewer "
            + "terms.");
    }

    private IEnumerable<BigInteger> Combine(Expression node, Place place)
    {
        if (node.Text is "+" or "-")
        {
            List<BigInteger> first = node.Parts.Count == 2 ? Expand(node.Parts[0], place) : [];
            return node.Text == "+" ? first.Concat(Expand(node.Parts[^1], place)) : first.Except(Expand(
                node.Parts[^1], place switch { Place.Added => Place.Removed, Place.Removed => Place.Added, _ => place }));
        }

        if (node.Text is not (":" or "*" or "^"))
        {
            throw node.Error($"the operator {node.Text} is not supported between terms. " + node.Text switch
            {
                "/" or "%in%" => "For nesting, write a + a:b; to divide, write I(x/10).",
                "|" or "||" => "Random effects are not supported; to give each site its own intercept, add site as a term.",
                "::" => "Write the function without its package.",
                _ => "Use +, -, : and *, and put a condition inside I().",
            });
        }

        List<BigInteger> left = Expand(node.Parts[0], Place.Interaction);
        if (node.Text == "^")
        {
            return Power(node, left);
        }

        List<BigInteger> right = Expand(node.Parts[1], Place.Interaction);
        return node.Text == ":" ? Cross(left, right) : left.Concat(right).Concat(Cross(left, right));
    }

    private static IEnumerable<BigInteger> Cross(List<BigInteger> left, IEnumerable<BigInteger> right) =>
        left.SelectMany(one => right.Select(other => one | other));

    private static List<BigInteger> Power(Expression node, List<BigInteger> terms)
    {
        // In an R formula, x^2 means just x, not the square of x that users expect.
        if (node.Parts is not [{ Kind: NodeKind.Parentheses or NodeKind.Dot },
            { Kind: NodeKind.Number, Number: 2 or 3 or 4 or 5 }]
            || (terms.Count == 1 && !node.Descendants.Any(part => part.Kind == NodeKind.Dot)))
        {
            throw node.Error("between terms, ^ creates interactions, as in (a + b + c)^2. For a power, write I(x^2).");
        }

        List<BigInteger> product = terms;
        for (int degree = 1; degree < node.Parts[1].Number; degree++)
        {
            product = [.. Cross(terms, product).Distinct().Take(TermsMax + 1)];
        }

        return product;
    }

    private BigInteger[] SetIntercept(Expression node, Place place)
    {
        if (place == Place.Interaction || node.Number is not (0 or 1))
        {
            throw node.Error(
                $"the number {node.Text} is not a term. Use + 0 or - 1 to remove the intercept, and I() for arithmetic.");
        }

        HasIntercept = (node.Number == 1) == (place == Place.Added);
        return HasIntercept || !_isSurvival ? []
            : throw node.Error("a survival model has no intercept to remove. Delete this number from the formula.");
    }

    private BigInteger[] AddSpecial(Expression node, Place place)
    {
        if (place != Place.Added)
        {
            throw node.Error($"{node.Text}() must be added to the formula with + and cannot be part of an interaction.");
        }

        if (node.Text == "cluster")
        {
            Cluster = node.Parts is [] ? null
                : Cluster is null && node.Parts is [{ Kind: NodeKind.Column, ArgumentName: null } person] ? person.Text
                : throw node.Error("expected one cluster() term with one column.");
        }
        else if (node.Text == "offset")
        {
            Grammar.Validate(
                node.Parts is [{ ArgumentName: null } inner] ? inner : throw node.Error("offset() takes one argument."));
            _offsets.AddRange(node.Parts.ExceptBy(_offsets.Select(offset => offset.ToString()), offset => offset.ToString()));
        }
        else
        {
            _strata.AddRange(!_isSurvival ? throw node.Error("strata() needs kind = cox. Add the column as a term instead.")
                : node.Parts.All(part => part is { Kind: NodeKind.Column, ArgumentName: null }) ? node.Parts
                : throw node.Error("strata() accepts only column names."));
        }

        return [];
    }

    private BigInteger BitOf(Expression variable)
    {
        Variable.Validate(variable);
        string name = variable.ToString();
        if (!_names.Contains(name))
        {
            _names.Add(name);
            _variables.Add(variable);
        }

        return BigInteger.One << _names.IndexOf(name);
    }
}

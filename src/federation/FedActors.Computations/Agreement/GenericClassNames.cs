namespace FedActors.Computations.Agreement;

/// <summary>
/// Distinguishes generic class names, such as "none" and "ill", which have many synonyms, from the names of specific diseases
/// or faults. Two different specific names need not be synonyms: specialised sites may share the class "none" and each have a
/// class for a different disease.
/// </summary>
internal static class GenericClassNames
{
    private static readonly HashSet<string> None =
    [
        "none", "nothing", "normal", "healthy", "control", "negative", "neg", "benign", "ok", "good", "fine", "well", "other",
        "kein", "keine", "keiner", "nichts", "gesund", "kontrolle", "negativ", "gutartig", "unauffällig", "gut", "sonstige", "i.o.", "io",
        "aucun", "aucune", "rien", "sain", "témoin", "négatif", "bénin", "ninguno", "ninguna", "nada", "sano", "negativo", "benigno", "bueno",
        "nessuno", "nessuna", "controllo", "buono", "nenhum", "nenhuma", "saudável", "bom", "geen", "gezond", "negatief", "goed", "brak", "zdrowy", "dobry", "ingen", "frisk",
    ];

    private static readonly HashSet<string> Some =
    [
        "some", "any", "positive", "pos", "ill", "sick", "disease", "diseased", "case", "patient", "event", "abnormal", "affected", "present", "malignant", "cancer", "tumor", "tumour",
        "fail", "failed", "failure", "fault", "faulty", "defect", "defective", "broken", "bad", "nok", "not ok", "error", "default", "fraud",
        "alive", "living", "survived", "dead", "died", "deceased", "death", "lebt", "lebend", "überlebt", "tot", "gestorben", "verstorben", "vivant", "décédé", "mort", "vivo", "muerto", "morto", "low", "high", "mild", "severe",
        "krank", "positiv", "fall", "auffällig", "bösartig", "krebs", "defekt", "fehler", "schlecht", "ausfall", "n.i.o.", "nio", "malade", "positif", "cas", "malin", "défaut", "panne", "mauvais",
        "enfermo", "positivo", "caso", "maligno", "fallo", "defecto", "malo", "malato", "guasto", "difetto", "doente", "falha", "defeito", "ziek", "positief", "kwaadaardig", "chory", "sjuk", "syk", "syg",
    ];

    /// <summary>Whether the class name means that nothing was found, such as "normal" or "negative".</summary>
    public static bool SaysNone(string word) => Wording.YesOrNo(word) == false || None.Contains(Wording.Key(word)) || Wording.Key(word).Split(' ') is ["no" or "not" or "non" or "without" or "kein" or "keine" or "ohne" or "sans" or "sin" or "senza" or "sem" or "geen" or "bez", _, ..];

    /// <summary>Whether the class name is specific, that is, neither a generic positive or negative term nor a code.</summary>
    public static bool NamesOne(string word) => word.Any(char.IsLetter) && !word.Any(char.IsDigit) && Wording.YesOrNo(word) is null && !Some.Contains(Wording.Key(word)) && !SaysNone(word);
}

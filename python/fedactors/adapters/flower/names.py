"""The names of Flower's protections."""

from .._demands import CLIPPING, NOISE

# An app can derive its own wrapper from each base class.
FIXED = (
    "DifferentialPrivacyServerSideFixedClipping",
    "DifferentialPrivacyClientSideFixedClipping",
    "DifferentialPrivacyFixedClippingBase",
)
ADAPTIVE = (
    "DifferentialPrivacyServerSideAdaptiveClipping",
    "DifferentialPrivacyClientSideAdaptiveClipping",
    "DifferentialPrivacyAdaptiveBase",
)
DPFEDAVG = ("DPFedAvgAdaptive", "DPFedAvgFixed")
WORKFLOWS = ("SecAggWorkflow", "SecAggPlusWorkflow")
BUDGET = "PrivacyConfig"

NOISE_FUNCTIONS = (
    "add_gaussian_noise_inplace",
    "add_gaussian_noise_to_params",
    "add_localdp_gaussian_noise_to_params",
    "add_gaussian_noise",
)
CLIPPING_FUNCTIONS = (
    "clip_inputs_inplace",
    "adaptive_clip_inputs_inplace",
    "compute_clip_model_update",
    "compute_adaptive_clip_model_update",
    "clip_by_l2",
)
#: These only compute numbers.
HELPERS = ("get_norm", "compute_stdv", "compute_adaptive_noise_params")

NOISE_MOD = "LocalDpMod"
CLIPPING_MODS = ("fixedclipping_mod", "adaptiveclipping_mod")
CLIPPING_CLIENT = "DPFedAvgNumPyClient"
MASKING_MODS = ("secaggplus_mod", "secagg_mod")

ALL = (
    *(*FIXED, *ADAPTIVE, *DPFEDAVG, *WORKFLOWS, BUDGET),
    *(*NOISE_FUNCTIONS, *CLIPPING_FUNCTIONS, *HELPERS),
    *(NOISE_MOD, *CLIPPING_MODS, CLIPPING_CLIENT, *MASKING_MODS),
)
#: Flower builds its other noise and clipping on these. A release without one has a design that the adapter does not know.
REQUIRED = {
    "add_gaussian_noise_inplace": NOISE,
    "DifferentialPrivacyServerSideFixedClipping": NOISE,
    "clip_inputs_inplace": CLIPPING,
    "compute_clip_model_update": CLIPPING,
}
